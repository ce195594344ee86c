package nodes

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"mime/multipart"
	"net/textproto"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/wedsync/wedsync/edge/access"
	"github.com/wedsync/wedsync/edge/op"
)

// backupTimeout is long because a backup sends the whole log over the connection.
const backupTimeout = 12 * time.Hour

// backupProblem is the name of the part that explains why a backup failed.
const backupProblem = "problem.json"

func (svc *Service) declareBackup(r op.Router) {
	op.AddRaw(r, "backup-log", "GET /api/log/backup", svc.backupLog, op.Needs(access.Admin),
		"Download a backup of the log while the node is running", op.Timeout(backupTimeout), op.Produces("multipart/mixed"),
		op.Details("Returns multipart/mixed with one part per file. The last part is manifest.json. If the backup fails, the last part is "+
			backupProblem+`, which describes the error. "wedsync log backup" saves the parts to a directory. Secrets stay encrypted.`))
}

func (svc *Service) backupLog(ctx context.Context, _ *op.None) (*huma.StreamResponse, error) {
	return &huma.StreamResponse{Body: func(h huma.Context) {
		out := multipart.NewWriter(h.BodyWriter())
		h.SetHeader("Content-Type", "multipart/mixed; boundary="+out.Boundary())
		part := func(file string) (io.Writer, error) {
			return out.CreatePart(textproto.MIMEHeader{"Content-Disposition": {fmt.Sprintf("attachment; filename=%q", file)}})
		}
		err := svc.cfg.Log.Backup(ctx, true, part, nil)
		svc.cfg.Audit.Record(ctx, nil, "log.backup", svc.cfg.Node, "", err)
		if err != nil {
			if w, partErr := part(backupProblem); partErr == nil {
				_ = json.NewEncoder(w).Encode(op.ProblemOf(err)) // best effort: the connection may be broken
			}
		}
		_ = out.Close()
	}}, nil
}
