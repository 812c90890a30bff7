# Alerts for e164d. The registrar checks most things itself, so that these
# alerts and 'e164ctl check' agree; e164ctl(8) lists the checks. The other
# alerts need a history. To test: promtool test rules alerts-test.yml
groups:
  - name: e164d
    rules:
      - alert: E164dDown
        expr: up{job="e164d"} == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} tells no metrics"
          description: e164d is down, or hangs. Run e164ctl check there.
      - alert: E164dCheckCritical
        expr: e164d_check == 2
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Check {{ $labels.check }} is critical on {{ $labels.instance }}"
          description: Run e164ctl check there. It says what to do.
      - alert: E164dCheckWarning
        expr: e164d_check == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Check {{ $labels.check }} warns on {{ $labels.instance }}"
          description: Run e164ctl check there. It says what to do.
      - alert: E164dRestarts
        expr: changes(e164d_start_time_seconds[30m]) > 3
        labels: {severity: warning}
        annotations:
          summary: "e164d on {{ $labels.instance }} starts again and again"
          description: Read the last lines of its log before each start.
      - alert: E164dLeaderChanges
        expr: increase(e164d_leader_changes_total[15m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} sees a new leader again and again"
          description: Look for slow disks, and for lost packets between the registrars.
      - alert: E164dLags
        expr: e164d_lag_seconds > 30
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has lacked a change for {{ $value | humanizeDuration }}"
          description: Its answers may be stale. See its log, and whether its links pass large packets.
      - alert: E164dForwardTimeouts
        expr: increase(e164d_forward_timeouts_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Changes that {{ $labels.instance }} forwards to the leader keep timing out"
          description: See whether the link to the leader passes large packets.
      - alert: E164dVersionsDiffer
        expr: count by (job) (count by (job, version) (e164d_info)) > 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The registrars of {{ $labels.job }} run different versions"
          description: Finish the upgrade. The metric e164d_info has the version of each.
      - alert: E164dUpdatesFail
        expr: >-
          rate(e164d_updates_total{result="undecided"}[5m])
          / ignoring (result) sum without (result) (rate(e164d_updates_total[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "More than 5% of the updates at {{ $labels.instance }} get SERVFAIL"
          description: The lines update-refused in its log have the reason.
      - alert: E164dDiskFailed
        expr: e164d_disk_failed == 1
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} has failed: check it, then restart e164d"
          description: Run e164ctl check there first. It says whether you must save data before the restart.
      - alert: E164dDiskSlow
        expr: histogram_quantile(0.9, rate(e164d_journal_write_seconds_bucket[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Writes take more than 0.1 s on {{ $labels.instance }}"
          description: Find out what else keeps that disk busy.
      - alert: E164dDiskFills
        expr: predict_linear(e164d_disk_headroom_bytes[6h], 24 * 3600) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "At this rate changes stop on {{ $labels.instance }} within a day"
          description: Free up space on the disk of its state.
      - alert: E164dRateLimited
        expr: sum without (action) (rate(e164d_rate_limited_total[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} holds answers back"
          description: Somebody forges addresses or walks the zone, or rate-limit is too low for a real client.
      - alert: E164dPinGuessing
        expr: >-
          rate(e164d_carrier_pin_checks_total{result="wrong"}[5m])
          + rate(e164d_subscriber_pin_checks_total{result="wrong"}[5m]) > 0.5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} gets many wrong PINs"
          description: Look at e164ctl history --type pin-wrong, and for refusals in the log.
      # This allows for a weekend and a holiday. Adapt it to how often your lists change.
      - alert: E164dListStale
        expr: time() - max by (job, list) (e164d_list_file_timestamp_seconds) > 4 * 86400
        labels: {severity: warning}
        annotations:
          summary: "The list {{ $labels.list }} has got no new file for {{ $value | humanizeDuration }}"
          description: Calls to numbers that were ported since may fail. Look at the job that fetches and syncs the file.
      # Put in your own label and threshold. The stock is scraped only every 15 minutes, so
      # this looks back further than Prometheus does by itself.
      - alert: E164dStockLow
        expr: last_over_time(e164d_stock_numbers{status="allocated", my_area!=""}[1h]) < 100
        labels: {severity: warning}
        annotations:
          summary: "Only {{ $value }} numbers are free in {{ $labels.my_area }}"
          description: Order more numbers. e164ctl report --by my-area shows how many are aging or reserved.
      - alert: E164dSecondaryDown
        expr: up{job="e164d-secondary"} == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The secondary {{ $labels.instance }} serves no metrics"
          description: e164d is down, hangs, or is still loading its copy. Read its log.
      - alert: E164dSecondaryStale
        expr: e164d_primary_contact_age_seconds > 300
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} was last known to be current {{ $value | humanizeDuration }} ago"
          description: Its answers may lack recent ports. Look for the events primary-* and copy-* in its log.
      - alert: E164dSecondaryCutOff
        expr: e164d_primaries_current == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reaches no registrar that has a quorum"
          description: Its answers may lack recent ports. Run e164ctl check on the registrars, and look for the events primary-* in its log.
      - alert: E164dSecondaryUnsaved
        expr: e164d_copy_unsaved == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot save its copy"
          description: A restart would begin with older data, or none. The event copy-unsaved in its log says what is wrong with the disk.
      - alert: E164NotifyDown
        expr: up{job="e164-notify"} == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "e164-notify on {{ $labels.instance }} does not answer"
          description: Subscribers are not warned of port orders. Start it before a consent period ends.
      - alert: E164NoticesLate
        expr: e164_notify_oldest_seconds > 900 or e164_notify_unread_seconds > 900
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot deliver notices"
          description: The log of e164-notify has the reply of the relay, gateway or registrar. If it has none, SMS may be waiting for --sms-rate.
      - alert: E164ChannelRefuses
        expr: e164_notify_refused_in_a_row >= 3
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.channel }} channel of {{ $labels.instance }} refuses every recipient"
          description: The relay or gateway may not accept your sender or your server. The log of e164-notify has its replies.
      - alert: E164AddressRefused
        expr: e164_notify_refused > min_over_time(e164_notify_refused[1h])
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "{{ $labels.instance }} cannot reach a recipient by {{ $labels.channel }}"
          description: The log of e164-notify names the event. Ask the number's carrier to warn its subscriber, and to correct the contact.
      - alert: E164GatewayOffline
        expr: increase(e164_notify_held_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "The SMS gateway of {{ $labels.instance }} is holding warnings back"
          description: Kannel has accepted them, but had no connection to an SMS center. See its bearerbox.log.
      - alert: E164NoticesDropped
        expr: increase(e164_notify_dropped_total{reason!="refused"}[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has dropped notices ({{ $labels.reason }})"
          description: The log of e164-notify names the events. Ask the carriers to warn their subscribers.
