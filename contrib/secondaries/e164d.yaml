# e164d as a secondary: install this as /etc/e164d/e164d.yaml.
#   e164ctl key add s1 --role transfer >s1.key                  on a registrar
#   install -o e164d -m 600 s1.key /etc/e164d/transfer.key      here
#   systemctl enable --now e164d
# doc/guides/secondaries.md has the details.
state: /var/lib/e164d
primary:
  zone: e164.example
  key: /etc/e164d/transfer.key
  # List every registrar: one that is cut off from the others has old data.
  addresses: [192.0.2.1:53, 192.0.2.2:53, 192.0.2.3:53]
  # To transfer over TLS, use this list instead. On each registrar,
  # "e164ctl status --verbose" shows its TLS pin.
  # addresses:
  #   - 192.0.2.1:53 tls-port=853 tls-pin=PIN-OF-R1
  #   - 192.0.2.2:53 tls-port=853 tls-pin=PIN-OF-R2
  #   - 192.0.2.3:53 tls-port=853 tls-pin=PIN-OF-R3
  # If a certificate authority issues their certificates, replace each tls-pin
  # with a name, as in tls-name=r1.example.net, and add:
  # cacert: /etc/ssl/certs/ca-certificates.crt
listen:
  dns: [192.0.2.54:53]
  http: [127.0.0.1:8164]  # look-ups, /healthz, /readyz and /metrics
  # https: [192.0.2.54:8443]
  # tls: [192.0.2.54:853]
  control: /run/e164d/control.sock

# Who may query. Without this, everybody may, or only private addresses if the
# registry is closed. Keep 127.0.0.1 for the SIP servers on this machine.
allow-query: [192.0.2.0/24, 127.0.0.1]
