# Configuration of e164d and e164ctl; see e164d.conf(5). To check it:
#   e164d --config e164d.yaml --check
registrar: r1
state: /var/lib/e164d
listen:
  # To serve other machines, use the addresses of this one and port 53.
  dns: [127.0.0.1:5300, "[::1]:5300"]
  # http: [127.0.0.1:8164]  # the API and the web console: doc/guides/console.md
  # https: [0.0.0.0:8443]   # the same, for other machines
  control: /run/e164d/control.sock

# The settings below are optional. The values are the defaults, except for
# advertise, secondaries, tls, proxy and chaos. e164d.conf(5) says which of
# them 'e164ctl reload' can change.
# advertise: 203.0.113.7:7300  # where others reach listen.peer through NAT
# secondaries: [192.0.2.1:53]  # DNS servers that get NOTIFY
# log:
#   format: auto      # text on a terminal, else keyvalue; or json
#   level: info       # error, warning, info, debug
# threads: 2          # query threads; default: one for each core
# store-cache-size: 48M  # memory for the database
# retention: 90d      # of old changes, which hold former subscribers' data
# ballast-size: 64M   # disk space reserved for recovery
# low-disk: 64M       # with less free space, changes are refused
# tcp:
#   clients: 1024
#   idle-timeout: 10s
# tls:                # for HTTPS and DNS over TLS; default: self-signed
#   certificate: /etc/e164d/fullchain.pem
#   key: /etc/e164d/privkey.pem
# proxy:              # a reverse proxy in front of listen.http
#   trusted: [127.0.0.1]
#   user-header: X-Forwarded-User  # for single sign-on
# allow-query: [192.0.2.0/24]  # who may query without a key; default: all
# rate-limit:
#   answers: 0        # a second over UDP for one network; 0: no limit
#   signatures: 5000  # new DNSSEC signatures a second for one network
# chaos:
#   id-server: r1     # answer to: dig CH TXT id.server
