/**
 * Twenty model-written questions of a new user, as typed. The model had not seen the manual. Each question has the
 * sections that answer it. Don't reword a question, and add a section only if it does answer the question.
 *
 * @type {Record<string, string[]>}
 */
export const QUESTIONS = {
  "maven dependency spring boot starter": ["README.md#quick-start", "quick-start/README.md#dependencies"],
  "message arrived but process not continuing": [
    "docs/troubleshooting.md#troubleshooting",
    "docs/troubleshooting.md#find-the-message",
    "docs/troubleshooting.md#done-but-the-instance-still-waits",
    "docs/troubleshooting.md#a-step-never-runs",
    "quick-start/README.md#if-nothing-is-delivered",
  ],
  "correlation key from attribute": [
    "docs/message-formats.md#mapping-nested-fields-and-attributes",
    "docs/configuration.md#metadata-as-fields",
  ],
  "how to replay parked messages": [
    "docs/operations.md#actions",
    "docs/operations.md#parked-messages",
    "docs/operations.md#edit-and-retry",
    "docs/operations.md#bulk-retry",
    "docs/tutorial.md#6-repair-a-parked-message",
  ],
  "publish event from bpmn": ["docs/sending.md#sending-events", "docs/tutorial.md#4-request-and-reply"],
  "test without real gcp": [
    "docs/testing.md#local-mode-and-testing",
    "docs/testing.md#spring-tests",
    "docs/testing.md#junit-5-without-spring",
  ],
  "what IAM roles do I need": ["docs/deployment.md#iam-roles"],
  ".channel file example": ["README.md#quick-start", "docs/configuration.md#the-channel-file"],
  "protobuf avro support": ["docs/message-formats.md#topics-with-a-schema", "docs/message-formats.md#body-formats"],
  "buffer table keeps growing": ["docs/databases.md#retention", "docs/delivery.md#backpressure"],
  "prometheus metrics": ["docs/deployment.md#5-metrics", "docs/monitoring.md#metrics"],
  "start a process when a message comes in": ["docs/tutorial.md#1-start-a-process-by-an-event"],
  "duplicate messages process started twice": [
    "docs/delivery.md#unique-starts",
    "docs/delivery.md#booked-twice-after-a-publisher-resends",
    "docs/operations.md#duplicate-instances",
    "docs/troubleshooting.md#a-payment-was-booked-twice",
  ],
  "nested json field mapping": ["docs/message-formats.md#mapping-nested-fields-and-attributes"],
  "console login": ["docs/console.md#setup", "docs/logins.md#logins-and-roles", "docs/deployment.md#4-logins"],
  "is message still sent if transaction rolls back": [
    "docs/sending.md#sending-events",
    "docs/sending.md#synchronous-sends",
  ],
  "running multiple pods": ["docs/deployment.md#7-replicas", "docs/sizing.md#more-nodes-and-sharding"],
  "how long are early messages kept": [
    "docs/delivery.md#buffering-and-time-to-live",
    "docs/tutorial.md#2-an-early-message",
  ],
  "PERMISSION_DENIED on startup": ["docs/deployment.md#iam-roles"],
  "junit wait for message to be processed": [
    "docs/testing.md#spring-tests",
    "docs/testing.md#junit-5-without-spring",
    "docs/tutorial.md#5-a-test",
  ],
};
