# Certificates of the cluster in conveyor.yaml, made and renewed by cert-manager (https://cert-manager.io).
# Clients outside the namespace need further names in the certificate of the nodes.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: conveyor-self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: conveyor-ca
spec:
  secretName: conveyor-ca
  isCA: true
  commonName: conveyor CA
  duration: 87600h
  privateKey: { algorithm: ECDSA, size: 256 }
  issuerRef: { name: conveyor-self-signed, kind: Issuer }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: conveyor
spec:
  ca: { secretName: conveyor-ca }
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: conveyor-node
spec:
  secretName: conveyor-node-tls
  commonName: conveyor-node
  # Voters and workers recognize each other by the name `conveyor`; nodes of 0.6.0 need the Raft addresses.
  # The other names are for clients.
  dnsNames:
    - conveyor-1.conveyor-raft
    - conveyor-2.conveyor-raft
    - conveyor-3.conveyor-raft
    - conveyor
    - conveyor-http
    - localhost
  ipAddresses: ["127.0.0.1"]
  # Nodes are also clients of each other.
  usages: ["digital signature", "server auth", "client auth"]
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: { name: conveyor, kind: Issuer }
---
# For clients. Each can have its own certificate, or all the same one and a token each.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: conveyor-client
spec:
  secretName: conveyor-client-tls
  commonName: conveyor-client
  usages: ["digital signature", "client auth"]
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: { name: conveyor, kind: Issuer }
