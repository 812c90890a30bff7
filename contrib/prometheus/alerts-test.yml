# promtool test rules alerts-test.yml
# Each alert fires for the registrar "bad", not too early, and never for "good".
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a registrar is down
    interval: 1m
    input_series:
      - {series: 'up{instance="good", job="e164d"}', values: 1 0 1x4}
      - {series: 'up{instance="bad", job="e164d"}', values: 1 0x5}
      - {series: 'up{instance="good", job="other"}', values: 0x6}
    promql_expr_test:
      - expr: &firing count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="E164dDown", instance="bad"}', value: 1}
  - name: a check is critical
    interval: 1m
    input_series:
      - {series: 'e164d_check{instance="bad", check="majority"}', values: 0 2 2 0}
      - {series: 'e164d_check{instance="good", check="majority"}', values: 0 2 0 0}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="E164dCheckCritical", instance="bad"}', value: 1}
      - expr: *firing
        eval_time: 3m
        exp_samples: []
  - name: a warning outlasts a restart
    interval: 1m
    input_series:
      - {series: 'e164d_check{instance="bad", check="registrars"}', values: 1x10}
      - {series: 'e164d_check{instance="good", check="registrars"}', values: 1x3 0x7}
    promql_expr_test:
      - expr: *firing
        eval_time: 4m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="E164dCheckWarning", instance="bad"}', value: 1}
  - name: restarts
    interval: 1m
    input_series:
      - {series: 'e164d_start_time_seconds{instance="bad"}', values: 0+60x10}
      - {series: 'e164d_start_time_seconds{instance="good"}', values: 0 60x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="E164dRestarts", instance="bad"}', value: 1}
  - name: leaders come and go
    interval: 1m
    input_series:
      - {series: 'e164d_leader_changes_total{instance="bad"}', values: 1+1x15}
      - {series: 'e164d_leader_changes_total{instance="good"}', values: 1 2 3 4x12}
    promql_expr_test:
      - expr: *firing
        eval_time: 3m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="E164dLeaderChanges", instance="bad"}', value: 1}
  - name: a follower is stuck
    interval: 1m
    input_series:
      - {series: 'e164d_lag_seconds{instance="bad"}', values: 0+60x15}
      - {series: 'e164d_lag_seconds{instance="good"}', values: 0 40 2x13}
      - {series: 'e164d_forward_timeouts_total{instance="bad"}', values: 0+1x15}
      - {series: 'e164d_forward_timeouts_total{instance="good"}', values: 0 50x14}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="E164dLags", instance="bad"}', value: 1}
          - {labels: '{alertname="E164dForwardTimeouts", instance="bad"}', value: 1}
  - name: updates fail
    interval: 1m
    input_series:
      - {series: 'e164d_updates_total{instance="bad", result="undecided"}', values: 0+10x20}
      - {series: 'e164d_updates_total{instance="good", result="undecided"}', values: 0+1x20}
      - {series: 'e164d_updates_total{instance="bad", result="done"}', values: 0+100x20}
      - {series: 'e164d_updates_total{instance="good", result="done"}', values: 0+100x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="E164dUpdatesFail", instance="bad"}', value: 1}
  - name: a failed disk
    interval: 1m
    input_series:
      - {series: 'e164d_disk_failed{instance="bad"}', values: 0 1x5}
      - {series: 'e164d_disk_failed{instance="good"}', values: 0x6}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="E164dDiskFailed", instance="bad"}', value: 1}
  - name: a slow disk
    interval: 1m
    input_series:
      - {series: 'e164d_journal_write_seconds_bucket{instance="bad", le="0.1"}', values: 0+50x20}
      - {series: 'e164d_journal_write_seconds_bucket{instance="good", le="0.1"}', values: 0+99x20}
      - {series: 'e164d_journal_write_seconds_bucket{instance="bad", le="1"}', values: 0+100x20}
      - {series: 'e164d_journal_write_seconds_bucket{instance="good", le="1"}', values: 0+100x20}
      - {series: 'e164d_journal_write_seconds_bucket{instance="bad", le="+Inf"}', values: 0+100x20}
      - {series: 'e164d_journal_write_seconds_bucket{instance="good", le="+Inf"}', values: 0+100x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="E164dDiskSlow", instance="bad"}', value: 1}
  - name: an upgrade is not finished
    interval: 1m
    input_series:
      - {series: 'e164d_info{job="bad", instance="r1", version="1"}', values: 1x70}
      - {series: 'e164d_info{job="bad", instance="r2", version="2"}', values: 1x70}
      - {series: 'e164d_info{job="good", instance="r1", version="2"}', values: 1x70}
      - {series: 'e164d_info{job="good", instance="r2", version="2"}', values: 1x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="E164dVersionsDiffer"}', value: 1}
  - name: the disk fills
    interval: 1m
    input_series:
      - {series: 'e164d_disk_headroom_bytes{instance="bad"}', values: 1000-1x70}
      - {series: 'e164d_disk_headroom_bytes{instance="good"}', values: 2000-1x70}
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="E164dDiskFills", instance="bad"}', value: 1}
  - name: the rate limit is reached
    interval: 1m
    input_series:
      - {series: 'e164d_rate_limited_total{instance="bad", action="dropped"}', values: 0+600x20}
      - {series: 'e164d_rate_limited_total{instance="good", action="dropped"}', values: 0 600x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="E164dRateLimited", instance="bad"}', value: 1}
  - name: PINs are guessed
    interval: 1m
    input_series:
      - {series: 'e164d_subscriber_pin_checks_total{instance="bad", result="wrong"}', values: 0+20x20}
      - {series: 'e164d_subscriber_pin_checks_total{instance="good", result="wrong"}', values: 0+2x20}
      - {series: 'e164d_carrier_pin_checks_total{instance="bad", result="wrong"}', values: 0+20x20}
      - {series: 'e164d_carrier_pin_checks_total{instance="good", result="wrong"}', values: 0+2x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="E164dPinGuessing", instance="bad"}', value: 1}
  - name: notices do not arrive
    interval: 1m
    input_series:
      - {series: 'up{instance="bad", job="e164-notify"}', values: 1x6 0x14}
      - {series: 'e164_notify_oldest_seconds{instance="bad"}', values: 0+60x20}
      - {series: 'e164_notify_oldest_seconds{instance="good"}', values: 5x20}
      - {series: 'e164_notify_dropped_total{instance="bad"}', values: 0x10 1x10}
      - {series: 'e164_notify_dropped_total{instance="good"}', values: 1x20}
      - {series: 'e164_notify_held_total{instance="bad"}', values: 0x10 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 18m
        exp_samples:
          - {labels: '{alertname="E164NotifyDown", instance="bad"}', value: 1}
          - {labels: '{alertname="E164NoticesLate", instance="bad"}', value: 1}
          - {labels: '{alertname="E164NoticesDropped", instance="bad"}', value: 1}
          - {labels: '{alertname="E164GatewayOffline", instance="bad"}', value: 1}
  - name: a dead address is no dead channel
    interval: 1m
    input_series:
      - {series: 'e164_notify_refused{instance="address"}', values: 0 1x200}
      - {series: 'e164_notify_refused_in_a_row{instance="address"}', values: 0 1x200}
      - {series: 'e164_notify_dropped_total{instance="address", reason="refused"}', values: 0x100 1x100}
      - {series: 'e164_notify_refused_in_a_row{instance="channel"}', values: 0 3x200}
      - {series: 'e164_notify_refused{instance="greylisted"}', values: 0 4x5 0x190}
      - {series: 'e164_notify_refused_in_a_row{instance="greylisted"}', values: 0 4x5 0x190}
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="E164AddressRefused", instance="address"}', value: 1}
          - {labels: '{alertname="E164ChannelRefuses", instance="channel"}', value: 1}
      - expr: *firing
        eval_time: 120m
        exp_samples:
          - {labels: '{alertname="E164ChannelRefuses", instance="channel"}', value: 1}
  - name: a secondary is down
    interval: 1m
    input_series:
      - {series: 'up{instance="good", job="e164d-secondary"}', values: 1 0 1x4}
      - {series: 'up{instance="bad", job="e164d-secondary"}', values: 1 0x5}
    promql_expr_test:
      - expr: *firing
        eval_time: 1m
        exp_samples: []
      - expr: *firing
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="E164dSecondaryDown", instance="bad"}', value: 1}
  - name: a stale copy outlasts a full transfer
    interval: 1m
    input_series:
      - {series: 'e164d_primary_contact_age_seconds{instance="bad"}', values: 0+60x7 1}
      - {series: 'e164d_primary_contact_age_seconds{instance="good"}', values: 1x2 0+60x4 1}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 7m
        exp_samples:
          - {labels: '{alertname="E164dSecondaryStale", instance="bad"}', value: 1}
      - expr: *firing
        eval_time: 8m
        exp_samples: []
  - name: a secondary is cut off for longer than an election
    interval: 1m
    input_series:
      - {series: 'e164d_primaries_current{instance="bad"}', values: 3 0x3 1}
      - {series: 'e164d_primaries_current{instance="good"}', values: 3 0 0 1x2}
    promql_expr_test:
      - expr: *firing
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="E164dSecondaryCutOff", instance="bad"}', value: 1}
      - expr: *firing
        eval_time: 5m
        exp_samples: []
  - name: a secondary cannot save its copy
    interval: 1m
    input_series:
      - {series: 'e164d_copy_unsaved{instance="bad"}', values: 0 1x6 0}
      - {series: 'e164d_copy_unsaved{instance="good"}', values: 0 1x3 0x3}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="E164dSecondaryUnsaved", instance="bad"}', value: 1}
      - expr: *firing
        eval_time: 8m
        exp_samples: []
  - name: a list gets no new file
    interval: 1m
    input_series:
      # The test's clock begins at 0, so the file of "bad" turns four days old after two minutes.
      - {series: 'e164d_list_file_timestamp_seconds{instance="r1", list="bad"}', values: -345480x5}
      - {series: 'e164d_list_file_timestamp_seconds{instance="r1", list="good"}', values: -345480 60x4}
      - {series: 'e164d_list_file_timestamp_seconds{instance="r2", list="good"}', values: -345480x5}
    promql_expr_test:
      - expr: &lists count by (alertname, list) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: *lists
        eval_time: 3m
        exp_samples:
          - {labels: '{alertname="E164dListStale", list="bad"}', value: 1}
  - name: the stock runs low
    interval: 15m
    input_series:
      - {series: 'e164d_stock_numbers{instance="bad", my_area="a", status="allocated"}', values: 100 99 0 500}
      - {series: 'e164d_stock_numbers{instance="good", my_area="b", status="allocated"}', values: 100x3}
      - {series: 'e164d_stock_numbers{instance="good", my_area="b", status="aging"}', values: 0x3}
      - {series: 'e164d_stock_numbers{instance="good", status="allocated"}', values: 0x3}
    promql_expr_test:
      - expr: *firing
        eval_time: 14m
        exp_samples: []
      - expr: *firing
        eval_time: 29m
        exp_samples:
          - {labels: '{alertname="E164dStockLow", instance="bad"}', value: 1}
      - expr: *firing
        eval_time: 45m
        exp_samples: []
