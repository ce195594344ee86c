package natstest

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/wedsync/wedsync/loadtest/internal/must"
)

// writeCertificates creates an authority in dir, and certificates that it signs: one for the servers at the given IP
// addresses, and one for their clients.
func writeCertificates(dir string, addresses []net.IP) {
	ca := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	key := issue(dir, "ca", ca, ca, nil)
	// A server is also the client of other servers.
	uses := []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth, x509.ExtKeyUsageServerAuth}
	issue(dir, "server", &x509.Certificate{IPAddresses: addresses, ExtKeyUsage: uses}, ca, key)
	issue(dir, "client", &x509.Certificate{ExtKeyUsage: uses[:1]}, ca, key)
}

// issue writes name.pem and name.key, and returns the key. If signer is nil, the certificate signs itself.
func issue(dir, name string, cert, parent *x509.Certificate, signer ed25519.PrivateKey) ed25519.PrivateKey {
	public, private, err := ed25519.GenerateKey(nil)
	if must.Do(err); signer == nil {
		signer = private
	}
	const valid = 10 * 24 * time.Hour // in both directions, because tests change the clocks of nodes
	cert.Subject, cert.NotBefore, cert.NotAfter = pkix.Name{CommonName: name}, time.Now().Add(-valid), time.Now().Add(valid)
	write := func(file, kind string, data []byte) {
		must.Do(os.WriteFile(filepath.Join(dir, file), pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: data}), 0o600))
	}
	write(name+".pem", "CERTIFICATE", must.Get(x509.CreateCertificate(rand.Reader, cert, parent, public, signer)))
	write(name+".key", "PRIVATE KEY", must.Get(x509.MarshalPKCS8PrivateKey(private)))
	return private
}
