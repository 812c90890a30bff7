# The documentation site: `make html`. It loads nothing from the network.
site_name: e164d
docs_dir: doc
site_dir: html
use_directory_urls: false
theme:
  name: material  # version 8 in Debian 12, and 9 in Debian 13
  font: false
  features: [content.code.copy, navigation.footer, navigation.tabs]
extra_css: [site.css]
markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc: {permalink: "#"}
nav:
  - Home: index.md
  - Tutorials:
      - Serve your own numbers: single-carrier.md
      - Your first registry: first-registry.md
      - A carrier's first day: first-day.md
      - Porting a number: first-port.md
  - For carriers:
      - Use the HTTP API: api.md
      - Look numbers up: reading.md
      - Follow history and events: history.md
      - Connect a SIP server: sip.md
      - Connect Asterisk: asterisk.md
      - Verify who is calling: caller-id.md
      - Serve subscribers: subscribers.md
      - Use the web console: console.md
  - For operators:
      - Deploy three registrars: deploy.md
      - Run in containers: containers.md
      - Proxy and single sign-on: https.md
      - Migrate existing data: migration.md
      - Mergers and returned blocks: carrier-changes.md
      - Add secondaries: secondaries.md
      - Sign the zone (DNSSEC): dnssec.md
      - Monitor: monitoring.md
      - Back up and restore: backup.md
      - Operate a cluster: operations.md
      - Troubleshoot: troubleshooting.md
  - Reference:
      - HTTP API:
          - Overview: api-reference.md
          - Numbers: api-numbers.md
          - Ports: api-ports.md
          - Imports and downloads: api-files.md
          - History and reports: api-history.md
          - Numbering plan: api-plan.md
          - Carriers: api-carriers.md
          - Keys and sign-in: api-keys.md
          - RDAP and static files: api-web.md
          - Monitoring: api-monitoring.md
          - Cluster and DNSSEC: api-cluster.md
          - Maintenance: api-maintenance.md
          - Schemas: api-schemas.md
      - DNS UPDATE: update.md
      - Port orders: porting.md
      - Attributes: attributes.md
      - CSV files: csv.md
      - Configuration: configuration.md
      - Commands: commands.md
      - Error codes: errors.md
      - Warning codes: warnings.md
      - Log messages: log-messages.md
      - Metrics and checks: metrics.md
      - Limits: limits.md
      - Compatibility in 1.x: compatibility.md
      - Glossary: words.md
  - Explanation:
      - Architecture: architecture.md
      - Allocations and assignments: blocks.md
      - Consensus: consensus.md
      - Security model: security.md
      - Scaling: scaling.md
  - Internals:
      - Design decisions: decisions.md
      - Disk format: disk-format.md
      - Peer protocol: peer-protocol.md
      - Invariants: invariants.md
      - RFC map: rfc-map.md
      - Simulator: simulator.md
      - Fuzzing: fuzzing.md
