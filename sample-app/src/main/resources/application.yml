# Everything here may be overridden on the command line (--name=value) or by environment variables (NAME_IN_CAPITALS).
spring:
  application:
    name: flowable-pubsub-sample
  main:
    banner-mode: "off"
    log-startup-info: false
  datasource:
    url: jdbc:h2:mem:sample;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=10000
  sql:
    init:
      mode: always

# Pub/Sub: in this process, unless flowable.pubsub.emulator-host, PUBSUB_EMULATOR_HOST or flowable.pubsub.project-id is set.
flowable:
  pubsub:
    relay:
      # How soon a repair by SQL is seen; the default is 5s.
      sweep-interval: 1s
    admin:
      read-roles: READER
      write-roles: OPERATOR

sample:
  # Where orders are published, for the service provider.
  orders: auftraege
  # Where orders come in that are too large for a message.
  large-orders: grosse-auftraege
  topic: auftrag-rueckmeldungen
  subscription: auftrag-abgeschlossen-sub
  # Short, so that the story needn't wait long for a message that nobody wants. In production: days.
  time-to-live: PT5S
  # An order is overdue when it has waited this long for its completion. In production: hours or days.
  expect-within: PT4S
  # The story has failed when it has not ended by then.
  deadline: 60s
  # Who may look at the inbox and repair it. Without a password, one is made up at each start and printed.
  user: admin
  password: ""
  # Stop after the story, with exit code 0 when all went as it should, else 1. As environment variable: SAMPLE_EXIT.
  exit: false

server:
  address: 127.0.0.1
  port: 0
management:
  endpoints:
    web:
      exposure:
        include: health, pubsubinbox
  endpoint:
    health:
      show-details: always

logging:
  level:
    root: WARN
  pattern:
    # What is parked is told by the story; here only that the log says so.
    console: "    [log] %-5level %replace(%msg){'^(Message parked as [A-Z_]+|Instance overdue).*', '$1 ...'}%n%rEx{8}"

---
# For a look with Flowable's Admin UI (Maven profile flowable-7): see README.md of the sample.
spring:
  config:
    activate:
      on-profile: admin-ui
server:
  port: 8081
