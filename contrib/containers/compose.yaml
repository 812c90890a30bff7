# Three registrars behind Caddy. A registrar with an empty volume waits until
# you create the registry in it or invite it: see doc/guides/containers.md.
x-registrar: &registrar
  image: e164d
  entrypoint:
    - e164d
    - --config=/etc/e164d/e164d.yaml
    - --set=listen.peer=0.0.0.0:7300
    - --set=proxy.trusted=[172.29.164.128/25]
    - --join=/tmp/invitation
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  restart: unless-stopped
  stop_grace_period: 2m

services:
  r1:
    <<: *registrar
    command: ["--set=registrar=r1", "--set=advertise=r1:7300"]
    volumes: ["r1:/var/lib/e164d", "backups:/var/backups/e164d"]
    ports: ["5301:5300", "5301:5300/udp"]
  r2:
    <<: *registrar
    command: ["--set=registrar=r2", "--set=advertise=r2:7300"]
    volumes: ["r2:/var/lib/e164d", "backups:/var/backups/e164d"]
    ports: ["5302:5300", "5302:5300/udp"]
  r3:
    <<: *registrar
    command: ["--set=registrar=r3", "--set=advertise=r3:7300"]
    volumes: ["r3:/var/lib/e164d", "backups:/var/backups/e164d"]
    ports: ["5303:5300", "5303:5300/udp"]
  # Warns subscribers of port orders. Enter your sender address and mail relay.
  notify:
    <<: *registrar
    entrypoint:
      - e164-notify
      - --socket=/var/lib/e164d/control.sock
      - --state=/var/lib/e164-notify
    command:
      - --console=https://${SITE:-localhost}
      - --mail-from=registry@example.net
      - --smtp=mail.example.net
    volumes: ["notify:/var/lib/e164-notify", "r1:/var/lib/e164d:ro"]
    depends_on: [r1]
  caddy:
    image: docker.io/library/caddy:2
    command: [caddy, run, --config, /etc/caddy/Caddyfile]
    environment:
      SITE: ${SITE:-localhost}
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro,z", "caddy:/data"]
    ports: ["80:80", "443:443"]
    restart: unless-stopped

volumes:
  r1:
  r2:
  r3:
  backups:
  notify:
  caddy:

networks:
  default:
    ipam:
      config:
        # proxy.trusted covers the containers, but not the host at the gateway.
        - subnet: 172.29.164.0/24
          ip_range: 172.29.164.128/25
          gateway: 172.29.164.1
