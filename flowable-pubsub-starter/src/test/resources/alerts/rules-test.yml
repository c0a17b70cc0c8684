# Cases for "promtool test rules". Each counts the firing alerts of one name.
rule_files:
  - ../../../../../docs/alarms/flowable-pubsub.rules.yml
evaluation_interval: 1m
tests:
  - name: a send backlog is an old send, not a steady number of young ones
    interval: 1m
    input_series:
      - { series: 'flowable_pubsub_sends{job="shop", channel="busy", state="PENDING"}', values: "20x60" }
      - { series: 'flowable_pubsub_sends_pending_age_seconds{job="shop", channel="busy"}', values: "1x60" }
      - { series: 'flowable_pubsub_sends{job="shop", channel="stuck", state="PENDING"}', values: "1x60" }
      - { series: 'flowable_pubsub_sends_pending_age_seconds{job="shop", channel="stuck"}', values: "0+60x60" }
    promql_expr_test:
      - expr: count by (channel) (ALERTS{alertname="FlowablePubSubSendBacklog", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - { labels: '{channel="stuck"}', value: 1 }

  - name: an app that stops reporting is told from one that replaces a node
    interval: 1m
    input_series:
      - { series: 'flowable_pubsub_relay_up{job="gone", instance="a"}', values: "1x10 stale" }
      - { series: 'flowable_pubsub_relay_up{job="rolled", instance="a"}', values: "1x10 stale" }
      - { series: 'flowable_pubsub_relay_up{job="rolled", instance="b"}', values: "_x12 1x60" }
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="FlowablePubSubNoNodeReports", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{job="gone"}', value: 1 }

  - name: no app has ever reported
    interval: 1m
    promql_expr_test:
      - expr: count(ALERTS{alertname="FlowablePubSubNoNodeReports", alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - { labels: "{}", value: 1 }

  - name: a paused consumer alerts unless an operator paused it
    interval: 1m
    input_series:
      - { series: 'flowable_pubsub_consumer_paused{job="shop", channel="backlog"}', values: "1x60" }
      - { series: 'flowable_pubsub_channel_paused{job="shop", channel="backlog"}', values: "0x60" }
      - { series: 'flowable_pubsub_consumer_paused{job="shop", channel="operator"}', values: "1x60" }
      - { series: 'flowable_pubsub_channel_paused{job="shop", channel="operator"}', values: "1x60" }
      - { series: 'flowable_pubsub_consumer_paused{job="shop", channel="running"}', values: "0x60" }
    promql_expr_test:
      - expr: count by (channel) (ALERTS{alertname="FlowablePubSubConsumerPaused", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - { labels: '{channel="backlog"}', value: 1 }

  - name: a dead-lettered job alerts once for all nodes, and a failing one does not
    interval: 1m
    input_series:
      - { series: 'flowable_pubsub_jobs_failed{job="stuck", instance="a", state="DEAD_LETTERED"}', values: "5x10" }
      - { series: 'flowable_pubsub_jobs_failed{job="stuck", instance="b", state="DEAD_LETTERED"}', values: "5x10" }
      - { series: 'flowable_pubsub_jobs_failed{job="retrying", instance="a", state="FAILING"}', values: "5x10" }
      - { series: 'flowable_pubsub_jobs_failed{job="retrying", instance="a", state="DEAD_LETTERED"}', values: "0x10" }
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="FlowablePubSubJobDeadLettered", alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{job="stuck"}', value: 1 }
