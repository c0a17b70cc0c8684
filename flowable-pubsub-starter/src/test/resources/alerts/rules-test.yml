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

  - name: filtering everything alerts, and ordinary messages for others do not
    interval: 5m
    input_series:
      - { series: 'flowable_pubsub_messages_received_total{job="shop", channel="renamed"}', values: "0+100x312" }
      - { series: 'flowable_pubsub_messages_correlated_total{job="shop", channel="renamed"}', values: "0+10x144 1440x167" }
      - { series: 'flowable_pubsub_messages_discarded_total{job="shop", channel="renamed", reason="FILTERED"}', values: "0+90x144 13060+100x167" }
      - { series: 'flowable_pubsub_messages_received_total{job="shop", channel="few"}', values: "0x20 5x20 10x139 12x19 14x19 16x99" }
      - { series: 'flowable_pubsub_messages_correlated_total{job="shop", channel="few"}', values: "0x20 5x20 10x279" }
      - { series: 'flowable_pubsub_messages_discarded_total{job="shop", channel="few", reason="FILTERED"}', values: "0x181 2x19 4x19 6x99" }
      - { series: 'flowable_pubsub_messages_received_total{job="shop", channel="mostlyForOthers"}', values: "0+100x312" }
      - { series: 'flowable_pubsub_messages_correlated_total{job="shop", channel="mostlyForOthers"}', values: "0x50 1x50 2x219" }
      - { series: 'flowable_pubsub_messages_discarded_total{job="shop", channel="mostlyForOthers", reason="FILTERED"}', values: "0+100x312" }
      - { series: 'flowable_pubsub_messages_received_total{job="shop", channel="neverDelivered"}', values: "0+100x312" }
      - { series: 'flowable_pubsub_messages_correlated_total{job="shop", channel="neverDelivered"}', values: "0x312" }
      - { series: 'flowable_pubsub_messages_discarded_total{job="shop", channel="neverDelivered", reason="FILTERED"}', values: "0+100x312" }
      - { series: 'flowable_pubsub_messages_received_total{job="shop", channel="idle"}', values: "0+10x144 1441x167" }
      - { series: 'flowable_pubsub_messages_correlated_total{job="shop", channel="idle"}', values: "0+10x144 1440x167" }
      - { series: 'flowable_pubsub_messages_discarded_total{job="shop", channel="idle", reason="FILTERED"}', values: "0x144 1x167" }
    promql_expr_test:
      - expr: count by (channel) (ALERTS{alertname="FlowablePubSubEverythingFiltered", alertstate="firing"})
        eval_time: 12h
        exp_samples: []
      - expr: count by (channel) (ALERTS{alertname="FlowablePubSubEverythingFiltered", alertstate="firing"})
        eval_time: 12h25m
        exp_samples:
          - { labels: '{channel="renamed"}', value: 1 }
      - expr: count by (channel) (ALERTS{alertname="FlowablePubSubEverythingFiltered", alertstate="firing"})
        eval_time: 20h
        exp_samples:
          - { labels: '{channel="renamed"}', value: 1 }
          - { labels: '{channel="few"}', value: 1 }

  - name: a message that is nacked again and again alerts, and young messages or one restart do not
    interval: 1m
    input_series:
      - { series: 'flowable_pubsub_nacked_age_seconds_max{job="shop", channel="again"}', values: "600x1 0x7 1200x1 0x7" }
      - { series: 'flowable_pubsub_nacked_age_seconds_max{job="shop", channel="early"}', values: "20x20" }
      - { series: 'flowable_pubsub_nacked_age_seconds_max{job="shop", channel="restart"}', values: "9000x2 0x20" }
    promql_expr_test:
      - expr: count by (channel) (ALERTS{alertname="FlowablePubSubNacked", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{channel="again"}', value: 1 }
