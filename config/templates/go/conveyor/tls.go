package conveyor

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"os"

	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
)

// loadTLS reads the files in the variables with this prefix. It returns nil if none is set.
func loadTLS(prefix string) (*tls.Config, error) {
	ca, cert, key := os.Getenv(prefix+"CA"), os.Getenv(prefix+"CERT"), os.Getenv(prefix+"KEY")
	if ca == "" && cert == "" && key == "" {
		return nil, nil
	}
	if (cert == "") != (key == "") {
		return nil, fmt.Errorf("set both %sCERT and %sKEY", prefix, prefix)
	}
	config := &tls.Config{MinVersion: tls.VersionTLS12}
	if cert != "" {
		pair, err := tls.LoadX509KeyPair(cert, key)
		if err != nil {
			return nil, fmt.Errorf("%sCERT and %sKEY: %w", prefix, prefix, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	if ca != "" {
		pem, err := os.ReadFile(ca)
		if err != nil {
			return nil, fmt.Errorf("%sCA: %w", prefix, err)
		}
		config.RootCAs = x509.NewCertPool()
		if !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("%sCA: %s has no certificate in PEM format", prefix, ca)
		}
	}
	return config, nil
}

func clientCredentials() (credentials.TransportCredentials, error) {
	config, err := loadTLS("CONVEYOR_TLS__")
	if config == nil {
		return insecure.NewCredentials(), err
	}
	return rereadTLS{credentials.NewTLS(config)}, nil
}

// rereadTLS reads the files for each connection, so that it uses a renewed certificate.
type rereadTLS struct {
	credentials.TransportCredentials
}

func (rereadTLS) ClientHandshake(ctx context.Context, name string, conn net.Conn) (net.Conn, credentials.AuthInfo, error) {
	config, err := loadTLS("CONVEYOR_TLS__")
	if err != nil {
		return nil, nil, err
	}
	return credentials.NewTLS(config).ClientHandshake(ctx, name, conn)
}

func (r rereadTLS) Clone() credentials.TransportCredentials {
	return r
}

// serverCredentials returns nil for a service without TLS.
func serverCredentials() (credentials.TransportCredentials, error) {
	config, err := loadTLS("SERVICE_TLS__")
	if config == nil {
		return nil, err
	}
	if config.Certificates == nil {
		return nil, fmt.Errorf("set both SERVICE_TLS__CERT and SERVICE_TLS__KEY")
	}
	if config.RootCAs != nil {
		config.ClientCAs = config.RootCAs
		config.ClientAuth = tls.RequireAndVerifyClientCert
	}
	return credentials.NewTLS(config), nil
}
