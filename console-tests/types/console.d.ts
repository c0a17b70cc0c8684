// Types for the console's JSDoc comments: the parts of the endpoint's responses that it reads.

type Content = Node | Phrase | Content[];
type View = (view: HTMLElement, parameters: Filter) => Promise<unknown>;
/** Makes the button or link of an action; false if the user may not take it. */
type ActionButton = (action: Action) => HTMLElement | false;
type Attributes = Record<string, string | number | boolean | null | undefined | ((event: Event) => unknown)>;
type Filter = Record<string, string | undefined>;
type Choice = {
  name: string;
  label: string;
  all: string;
  values: (string | undefined)[];
  text?: (value: string) => string;
};
type Question = {
  title: Content;
  content: Content;
  button: HTMLButtonElement;
  needsReason?: boolean;
  /** What the operator types is kept here, so that a dialog that replaces this one can start with it. */
  typed?: { why?: string; actor?: string };
};
/** What the operator has typed into the forms of an entry, for any channel. */
type TypedEntry = NonNullable<Question["typed"]> & {
  fields: Map<string, string>;
  /** A body in place of the fields, and one for the channels that have no fields. */
  bodies: { json?: MessageContent; other?: MessageContent };
};

type Session = Rights & { user?: string; mayReadVariables?: boolean; csrf?: { header: string; token: string } };
type Result = { id?: number; result: string; state?: string; why?: string };

type ChannelKey = { channel: string; channelTenant?: string };
type Channel = ChannelKey & {
  state: string;
  up?: boolean;
  why?: string;
  subscription?: string;
  since?: string;
  lastMessage?: string;
  stored?: number;
  findings?: string[];
};
type Pause = ChannelKey & { scope: string; since: string; actor: string; why?: string };
type Channels = {
  relay: boolean;
  channels: Channel[];
  pauses: Pause[];
  stuckDeliveries: Stuck[];
  /** Missing until the node's first count. */
  stranded?: Stranded;
  checks: { check: string; state: string; unansweredSeconds: number; error?: string }[];
};
type Stranded = { count: number; countedAt: string; instances: { id: string; process: string; key?: string }[] };
type Stuck = {
  channel: string;
  row?: number;
  correlationKey?: string;
  activity?: string;
  lookup?: string;
  seconds: number;
};

type Group = ChannelKey & {
  state: string;
  reason?: string;
  messages: number;
  oldest: string;
  newest: number;
  alarmed: number;
  advice?: string;
};
type Groups = { groups: Group[]; complete: boolean };
type Message = ChannelKey & {
  id: number;
  messageId: string;
  event?: string;
  tenant?: string;
  correlationKey?: string;
  orderKey: string;
  orderingKey?: string;
  state: string;
  reason?: string;
  attempts: number;
  duplicates: number;
  by?: string;
  error?: string;
  cause?: string;
  exception?: string;
  activity?: string;
  entered: boolean;
  retryableFiltered: boolean;
  version: string;
  publishedAt: string;
  receivedAt: string;
  nextAttempt?: string;
  waitingSince?: string;
  alarmedAt?: string;
  failedSince?: string;
};
/** The number of error texts in a group. Unless it is mixed, they differ only in ids and numbers. */
type Texts = { texts: number; mixed: boolean };
type MessageFailure = ChannelKey &
  Texts & {
    textId: string;
    state: string;
    reason: string;
    activity?: string;
    exception?: string;
    since: string;
    ids: number[];
    versions: string[];
    examples: Message[];
  };
type MessageFailures = { groups: MessageFailure[]; complete: boolean };
type MessagePage = { messages: Message[]; next?: number };
type ListPage = MessagePage & { counted?: { total: number; capped: boolean } };
type Count = { event?: string; state: string; reason?: string; messages: number };
type InboxSelection = {
  ids: number[];
  versions: string[];
  counts: Count[];
  complete: boolean;
  /** The console adds the groups from which it has taken the messages, or the messages themselves. */
  messages?: Message[];
  groups?: MessageFailure[];
};
type Copies = {
  leftOut: number[];
  conflicts: number[];
  deliveredLater: number[];
  unchecked: number[];
  pendingLater: number[];
  holdingBack: number[];
  withoutDeduplicationKey: boolean;
};
type RetrySelection = InboxSelection & { copies: Copies };
type BulkResult = {
  done: number;
  others: number;
  examples?: { id: number }[];
  remaining: (number | string)[];
  operation?: number;
};
type LastError = { summary: string; details?: string; detailsHidden: boolean; frames?: string };
type MessageContent = { payload?: string; payloadIsBase64?: boolean; attributes?: string };
type Receiver = { instance?: string; businessKey?: string; activity?: string; activityName?: string; since?: string };
type Candidate = Receiver & { receiver: string; nonInterrupting: boolean };
type Copy = { row: number; state: string; event?: string; correlationKey?: string; instances: string[] };
type MessageDetails = Message &
  MessageContent & {
    diagnosis: {
      cause: string;
      nextStep: string;
      blockedBy?: number;
      enteredInstead?: number;
      mayRepeat?: number;
      later?: Copy;
      copies: Copy[];
      choices: string[];
      retrySuffices?: boolean;
    };
    deliveredCopies: number[];
    /** Those of the delivered copies. The message's page adds them. */
    timelines?: Timelines;
    candidates?: Candidate[];
    cleared: boolean;
    original?: MessageContent;
    lastError?: LastError;
  };
type Preview = {
  problem?: string;
  warning?: string;
  deliveredCopy?: number;
  correlationKey?: string;
  events: {
    key: string;
    fields: Record<string, string>;
    receivers: (Receiver & { id: string; definition: string })[];
    byLookup: boolean;
    receiverCount: number;
  }[];
};
type Draft = {
  id: string;
  channel: { key: string; tenantId: string };
  channels: Draft["channel"][];
  event: string;
  fields: { name: string; type: string; key: boolean; required: boolean; value?: string }[];
  body: string;
  attributes: Record<string, string>;
  problem?: string;
  ifRealMessageComes: string;
  channelGuessed: boolean;
};
type Finding = {
  code: string;
  file: string;
  tenantId: string;
  element: string;
  problem: string;
  consequence: string;
  fix: string;
  severity: "ERROR" | "HINT";
};
type Findings = { findings: Finding[]; hints?: Finding[] };

/** A row of the overview. `name` is its plain text for screen readers, and `where` has a second line in small type. */
type Problem = {
  severity: "MODEL" | "STOPPED" | "FAILING" | "STALLED";
  count: number;
  href?: string;
  name: string;
  /** Needed only if several problems can have the same name. */
  id?: string;
  what: Content;
  cause?: Content;
  texts?: Texts;
  /** Whether its members share only their reason, so that their causes may differ. */
  ungrouped?: boolean;
  where: [Content, Content?];
  since?: string;
  action?: Content;
  details(): Promise<Content>;
};

type Wait = Receiver & {
  subscription: string;
  instance: string;
  correlationKey?: string;
  activityName?: string;
  since: string;
  event: string;
  optional: boolean;
  expectedBy?: string;
  overdue: boolean;
  channel: string;
  channels: string[];
  nullKey: boolean;
  byLookup: boolean;
  events: string[];
  tenant: string;
  inboxMessages: InboxMessage[];
  endingTimer?: EndingTimer;
};
type InboxMessage = { row: number; state: string; receivedAt: string };
type HeldTimer = {
  job: string;
  instance: string;
  activity: string;
  activityName?: string;
  due: string;
  cause: "MESSAGE" | "PARKED" | "PAUSE" | "BACKLOG" | "CONSUMER";
  channel?: string;
  row?: number;
};

type EndingTimer = { activity: string; name?: string; due: string; overdue: boolean };
type WaitGroup = {
  overdueSince?: string;
  process: string;
  processName?: string;
  activity: string;
  activityName?: string;
  event: string;
  waits: number;
  overdue: number;
  overdueInstances: number;
};
type ModelVersion = { number: number; latest: number };
type Waits = {
  instances: Wait[];
  instanceCount: number;
  overdueCount: number;
  groups: WaitGroup[];
  next?: string;
  notCounted: string[];
  versions: Record<string, ModelVersion>;
};
type Send = {
  job: string;
  state: "PENDING" | "FAILING" | "DEAD_LETTERED";
  channel: string;
  event: string;
  instance: string;
  businessKey?: string;
  activity: string;
  activityName?: string;
  since?: string;
  nextAttempt?: string;
  error?: string;
};
type Sends = {
  channels: { channel: string; pending: number; failing: number; deadLettered: number }[];
  unsent: Send[];
  correlationKeys: Record<string, string>;
};

type AuditOperation = { first: AuditEntry; entries: number; channels: string[] };
type AuditEntry = ChannelKey & {
  id: number;
  at: string;
  actor?: string;
  action: string;
  why?: string;
  detail?: string;
  row?: number;
  messageId?: string;
  correlationKey?: string;
  instance?: string;
};
type Position = {
  activity: string;
  name?: string;
  kind: "USER_TASK" | "TIMER" | "CALL" | "JOIN" | "OTHER";
  due?: string;
  gateway?: string;
};
type Instance = {
  id: string;
  name: string;
  businessKey?: string;
  correlationKey?: string;
  caller?: string;
  started?: string;
  ended?: string;
  activityNames: Record<string, string>;
  status: "RUNNING" | "SUSPENDED" | "ENDED" | "TERMINATED" | "CANCELLED";
  tenant: string;
  positions: Position[];
  ending?: { endEvent?: string; subProcess?: string };
  stepsUnknown: boolean;
  version?: ModelVersion;
};
/** One item of a multi-instance activity. Only a user who may see variables gets its element variable. */
type LoopItem = { number: number; key?: string; variable?: string; value?: string };
type Variable = {
  item?: LoopItem;
  name: string;
  type: string;
  value?: string;
  local: boolean;
  activity?: string;
  activityName?: string;
};
type InstanceVariables = { variables: Variable[]; more: boolean };
type Similar = { instances: Wait[]; own: Instance[]; key?: string };
type Suspended = { count: number; instances: { id: string; process: string; key?: string }[] };
type FailedJob = {
  job: string;
  state: "DEAD_LETTERED" | "FAILING" | "RETRYING" | "SUSPENDED";
  instance: string;
  activity?: string;
  activityName?: string;
  nextAttempt?: string;
  exception?: string;
  error?: string;
  cause?: string;
  frames?: string;
  item?: LoopItem;
};
type JobCounts = { failing: number; deadLettered: number };
type JobGroup = Texts & {
  id: string;
  process: string;
  tenant: string;
  example: FailedJob;
  counts: JobCounts;
  since?: string;
  versions: ModelVersion[];
};
type FailedJobs = { counts: JobCounts; groups: JobGroup[]; groupCount: number; complete: boolean };
type JobMembers = {
  jobs: FailedJob[];
  keys: Record<string, string>;
  retryable: string[];
  versions: Record<string, ModelVersion>;
};
type PendingJob = {
  job: string;
  instance: string;
  activity?: string;
  activityName?: string;
  timer: boolean;
  since: string;
  late: boolean;
  lock: "JOB" | "INSTANCE" | "NONE" | "SILENT_NODE";
  lockedUntil?: string;
};
type LateJobGroup = {
  process: string;
  tenant: string;
  count: number;
  jobs: PendingJob[];
  keys: Record<string, string>;
};
type LateJobs = { groups: LateJobGroup[]; groupCount: number; complete: boolean };
type Entry = { at: string } & (
  | { kind: "STARTED" | "ENDED"; instance: string }
  | { kind: "REACHED"; instance: string; activity: string }
  | { kind: "FIRED" | "COMPLETED"; instance: string; activity: string }
  | {
      kind: "STEP";
      instance: string;
      activity: string;
      interrupted: boolean;
      skippable: boolean;
      count: number;
      first: string;
    }
  | { kind: "MISSED"; row: number; event: string; instance: string; activity: string }
  | {
      kind: "RECEIVED";
      row: number;
      channel: string;
      event?: string;
      messageName?: string;
      correlationKey?: string;
      state: string;
      reason?: string;
      duplicates: number;
      resendOf?: number;
    }
  | { kind: "DELIVERED"; row: number; event?: string; instance: string; activity?: string }
  | { kind: "SENT"; channel: string; event: string; instance: string; activity: string }
  | { kind: "UNCONFIRMED"; event: string; instance: string; activity: string }
  | { kind: "ACTION"; audit: AuditEntry }
);
type DroppedStep = { at: string; instance: string; activity: string; count: number; items?: LoopItem[] };
/** A line of the timeline on a page. */
type TimelineLine = Entry | ({ kind: "DROPPED" } & DroppedStep);
type Timeline = {
  entries: Entry[];
  instances: Instance[];
  waiting: Wait[];
  unsent: Send[];
  failedJobs: FailedJob[];
  suggestions: string[];
  complete: boolean;
  moreSuggestions: boolean;
  pendingJobs: PendingJob[];
  /** The ids of the instances that run without a token, or are stranded at a join. */
  withoutToken: string[];
  /** The activity ids of those joins, by instance id. */
  strandedAt: Record<string, string>;
  droppedSteps: DroppedStep[];
  heldTimers: HeldTimer[];
};
type DoubleToken = {
  instance: string;
  execution: string;
  subscription: string;
  activity: string;
  activityName?: string;
  event: string;
  since: string;
  twins: string[];
  leftBehindAt?: string;
  obstacle?: string;
};

type Token = { activity: string; shape?: string; state: "WAITING" | "OVERDUE" | "FAILED"; count: number };
type Progress = {
  bpmn?: string;
  names: Record<string, string>;
  path: string[];
  flows: string[];
  interrupted: string[];
  /** The activities that were reached without running, and how often. The console adds them from the timeline. */
  dropped?: { activity: string; count: number }[];
  tokens: Token[];
  calls: { activity: string; instance: string; process: string }[];
};

// The parts of bpmn-visualization and its mxGraph that the console uses.
type Box = { x: number; y: number; width: number; height: number };
type Cell = { id: string; vertex: boolean; geometry: Box };
type CellStyle = { shape?: string; rounded?: boolean; labelWidth?: number };
type Graph = {
  view: {
    scale: number;
    translate: { x: number; y: number };
    scaleAndTranslate(scale: number, x: number, y: number): void;
    getState(cell?: Cell): { getCenterX(): number; getCenterY(): number } | undefined;
  };
  getModel(): { getCell(id: string): Cell | undefined };
  getStylesheet(): { getDefaultVertexStyle(): CellStyle; getDefaultEdgeStyle(): CellStyle };
  getCellStyle(cell: Cell): CellStyle;
  getGraphBounds(): Box;
  getLabel(cell: Cell): string;
  autoScroll: boolean;
  setEnabled(enabled: boolean): void;
  setHtmlLabels(enabled: boolean): void;
  batchUpdate(update: () => void): void;
  destroy(): void;
};
type BpmnLibrary = {
  BpmnVisualization: new (options: { container: HTMLElement }) => {
    graph: Graph;
    bpmnElementsRegistry: {
      addCssClasses(ids: string[], name: string): void;
      getModelElementsByIds(id: string): { kind: string }[];
      addOverlays(id: string, overlay: object): void;
    };
    load(xml: string): void;
  };
};
