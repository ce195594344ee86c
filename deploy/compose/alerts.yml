# Alerts for cluster operators. See docs/operate/cluster.md for how to respond.
groups:
  - name: wedsync
    rules:
      - alert: NodeDown
        expr: up{job="wedsync"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} is not responding."
      - alert: LogCopyAway
        expr: min by (peer) (wedsync_log_peer_online) == 0
        for: 1m
        annotations:
          summary: "The log replica on {{ $labels.peer }} is offline. The cluster stops accepting events if it loses a majority of its core nodes."
      - alert: LogCopyBehind
        expr: max by (peer) (wedsync_log_peer_lag) > 1000
        for: 2m
        annotations:
          summary: "The log replica on {{ $labels.peer }} is {{ $value }} entries behind."
      - alert: LogWaits
        expr: wedsync_log_waiting > 0
        for: 15s
        annotations:
          summary: "Writes on {{ $labels.instance }} have been waiting for the log for longer than a leader election takes."
      - alert: NobodyLooksWhatBurns
        expr: sum(increase(wedsync_burn_evaluations_total{outcome="ok"}[5m])) == 0
        for: 5m
        annotations:
          summary: "No node is evaluating burn rates, so wedsync cannot send its own SLO alerts."
      - alert: RecordsWait
        expr: max(wedsync_recorder_lag_records) > 100000
        for: 5m
        annotations:
          summary: "{{ $value }} records are waiting to be written to ClickHouse."
      - alert: ComponentDown
        expr: max by (instance, component) (wedsync_component_trouble) == 2
        for: 30s
        annotations:
          summary: "{{ $labels.component }} is down on {{ $labels.instance }}. See /readyz on that node for the reason."
      - alert: LogFills
        expr: max by (instance) (wedsync_component_trouble{component=~"space|disk"}) > 0
        for: 1m
        annotations:
          summary: "The disk or a part of the log is nearly full. See /readyz on {{ $labels.instance }} for details."
      - alert: LogRetentionShort
        expr: max(wedsync_log_retention_seconds) < 3600 and max(wedsync_log_retention_shortened) == 1
        for: 5m
        annotations:
          summary: "The log removes events after less than an hour to make room, so clients and calendars may miss some. Raise log.maxStore."
      - alert: Behind
        expr: max by (instance) (wedsync_behind) == 1
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} is behind. Run wedsync incidents to see what limits it, and what to raise."
      - alert: PublishesRefused
        expr: sum(rate(wedsync_publishes_refused_total[1m])) > 0
        for: 2m
        annotations:
          summary: "Publishes are being refused because of overload. Run wedsync incidents for the reason."
      - alert: JobPanics
        expr: increase(wedsync_job_panics_total[30m]) >= 3
        for: 1m
        annotations:
          summary: "The job {{ $labels.name }} panics repeatedly on {{ $labels.instance }}. The node's log has the stack traces."
      - alert: OutboxLags
        expr: max(wedsync_outbox_lag_seconds) > 30
        for: 1m
        annotations:
          summary: "Rows of the database's outbox are not being published in time. Run wedsync incidents for the reason."
      - alert: OutboxHasInvalidRows
        expr: max(wedsync_outbox_invalid_rows) > 0
        for: 1m
        annotations:
          summary: "{{ $value }} rows of the database's outbox are set aside. The error column of wedsync.outbox has the reasons."
