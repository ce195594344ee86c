package cluster

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"math/big"
	"sync"
	"time"
)

// Certificates never expire. They are revoked by removing their key, and a node with a wrong clock must still be
// able to connect. validUntil is the "no well-defined expiration date" of RFC 5280, section 4.1.2.5.
var (
	validFrom  = time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	validUntil = time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC)
	anyTime    = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)
)

// trust holds the certificate authorities derived from a keyring: the trusted roots and the signing key.
type trust struct {
	primary string // id of the primary key
	ca      *x509.Certificate
	signer  ed25519.PrivateKey
	roots   *x509.CertPool
}

func newTrust(keys []Key) (*trust, error) {
	t := &trust{primary: keys[0].ID(), roots: x509.NewCertPool()}
	for i, k := range keys {
		ca, signer, err := authority(k)
		if err != nil {
			return nil, fmt.Errorf("certificate of the cluster key %s: %w", k.ID(), err)
		}
		t.roots.AddCert(ca)
		if i == 0 {
			t.ca, t.signer = ca, signer
		}
	}
	return t, nil
}

// authority derives a certificate authority from a key. Every node with the same key derives the same one.
func authority(k Key) (*x509.Certificate, ed25519.PrivateKey, error) {
	signer := ed25519.NewKeyFromSeed(k.derive("certificates", ed25519.SeedSize))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "wedsync cluster key " + k.ID()},
		NotBefore: validFrom, NotAfter: validUntil,
		KeyUsage: x509.KeyUsageCertSign, BasicConstraintsValid: true, IsCA: true, MaxPathLenZero: true,
	}
	der, err := x509.CreateCertificate(nil, template, template, signer.Public(), signer)
	if err != nil {
		return nil, nil, err
	}
	ca, err := x509.ParseCertificate(der)
	return ca, signer, err
}

// leaf issues a certificate for a node. Its private key is new and is kept only in memory.
func (t *trust) leaf(node string) (*tls.Certificate, error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		Subject: pkix.Name{CommonName: node}, DNSNames: []string{node}, // the serial number is random
		NotBefore: validFrom, NotAfter: validUntil, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}, t.ca, public, t.signer)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, err
}

// verify returns an error unless the remote certificate was signed by a key in the keyring.
func (t *trust) verify(peer []*x509.Certificate) error {
	if len(peer) == 0 {
		return errors.New("the remote node presented no certificate")
	}
	_, err := peer[0].Verify(x509.VerifyOptions{Roots: t.roots, CurrentTime: anyTime, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	if err != nil {
		return fmt.Errorf("the certificate of node %q (issuer: %s) was not signed by a key of this cluster: %w", peer[0].Subject.CommonName, peer[0].Issuer.CommonName, err)
	}
	return nil
}

// identity caches a node's certificate and reissues it when the primary key changes.
type identity struct {
	ring *Keyring
	node string

	mu   sync.Mutex
	by   string // id of the key that signed it
	cert *tls.Certificate
}

func (i *identity) certificate() (*tls.Certificate, error) {
	t := i.ring.trust.Load()
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.by != t.primary {
		cert, err := t.leaf(i.node)
		if err != nil {
			return nil, err
		}
		i.by, i.cert = t.primary, cert
	}
	return i.cert, nil
}

// TLS returns the server and client configuration for connections between nodes. It requires mutual TLS 1.3.
// Each side presents a certificate that names its node and is signed with its primary key, and accepts a
// certificate signed with any key in its keyring. Host names and expiry are not checked. Every handshake uses
// the current keyring, so the configuration stays valid across key rotations.
func (r *Keyring) TLS(node string) *tls.Config {
	id := &identity{ring: r, node: node}
	return &tls.Config{
		MinVersion:           tls.VersionTLS13,
		GetCertificate:       func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return id.certificate() },
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return id.certificate() },
		ClientAuth:           tls.RequireAnyClientCert,
		InsecureSkipVerify:   true, // #nosec G402 -- VerifyConnection checks against the keyring on both sides
		VerifyConnection:     func(s tls.ConnectionState) error { return r.trust.Load().verify(s.PeerCertificates) },
		// A resumed session could outlive the key that authenticated it.
		SessionTicketsDisabled: true,
	}
}
