package natsserver

import (
	"reflect"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

const (
	// SmallBlock is the file size of a stream that is tuned for random access. It is the server's smallest buffer.
	SmallBlock = 256 << 10
	// shortCache is how long such a file stays in memory after its last use.
	shortCache = 50 * time.Millisecond
)

// TuneForRandomAccess gives a stream of the global account small files that leave memory quickly. The setting lasts
// until the server opens the stream again. It does nothing if the server has no replica of the stream.
//
// The server loads a whole file to read or replace one message. By default a file has 8 MB and stays in memory for ten
// seconds, so a dozen random reads a second keep a gigabyte there. server.FileStoreConfig has both settings, but
// nats-server 2.15 has no exported way to pass it, so this function sets them by reflection. If a later release moves
// the fields, it returns an error and the stream keeps working with the defaults.
func TuneForRandomAccess(srv *server.Server, stream string) (err error) {
	defer recoverAs(&err, "tuning stream "+stream)
	locked(storeOf(srv, stream), func(v reflect.Value) {
		config := fieldOf[server.FileStoreConfig](v, "fcfg")
		if config.CacheExpire == shortCache {
			return
		}
		config.BlockSize, config.CacheExpire = SmallBlock, shortCache
		for _, block := range v.FieldByName("blks").Seq2() {
			locked(block, func(v reflect.Value) { *fieldOf[time.Duration](v, "cexp") = shortCache })
		}
	})
	return nil
}
