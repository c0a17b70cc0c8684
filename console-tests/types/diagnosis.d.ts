// Types for what goes into the console's diagnosis, and what comes out.

type Link = { kind?: undefined; href: string; label: Phrase };
type PhrasePart = { time: string } | { storedKey: string } | { bold: Phrase } | Link;
/** Text as plain data. What is false, null or undefined is left out. */
type Phrase = string | PhrasePart | false | null | undefined | Phrase[];

type Action =
  | Link
  | { kind: "enter"; wait: Wait }
  | { kind: "discard"; message: MessageDetails }
  | { kind: "retryJob"; job: FailedJob }
  | { kind: "retrySend"; send: Send }
  | { kind: "resume"; channel: ChannelKey }
  | { kind: "removeToken"; token: DoubleToken };
type OptionalAction = Action | false | undefined;
type Rights = Record<"mayWrite" | "mayPause" | "mayEdit" | "mayRetryJobs" | "mayRemoveTokens", boolean>;

type Order = {
  key?: string;
  instance(id: string): Instance | undefined;
  keyOf(instance: string): string | undefined;
  callerOf(instance: string): Instance | undefined;
  /** Follows each mention of an instance's name. `link` includes it. */
  idSuffix(instance: string): string;
  link(instance: string): Link;
  activity(instance: string, activity: string): string;
};

/** Messages without the order's key that may be meant for it. */
type Strays = { misspelt: Message[]; keyless: { filter: Filter; messages: number }[]; filtered: Filter[] };
/** `deliveredCopy` is the row of a delivered message with its event and key. */
type Discard = { message: MessageDetails; deliveredCopy?: number };
/** Where to look up which instances a delivered message has reached. */
type Timelines = Pick<Timeline, "entries" | "instances">[];

/** What is loaded besides the timeline. */
type Circumstances = {
  /** The order's unfinished messages, most urgent first. */
  messages: MessageDetails[];
  /** Empty unless one of those messages is queued. */
  queues: Group[];
  tokens: DoubleToken[];
  discards: Discard[];
  pauses: Pause[];
  strays: Strays;
  /** Those of the delivered copies that went to another order. */
  otherTimelines: Timelines;
  stuck: Pick<Stuck, "channel" | "activity">[];
};

interface Facts extends Timeline, Circumstances {
  rights: Rights;
  order: Order;
  timelines: Timelines;
  possibleCauses: Phrase[];
  blockingPauses: { pause: Pause; consequence: Phrase }[];
}

/** What a problem is about, compared by identity. A message is given by its row. */
type Subject = number | FailedJob | PendingJob | Send | Pause | Instance;
type OtherProblem = { about?: Subject; fact: Phrase; link?: Link };

type Verdict = {
  /** Keeps the problem from being listed again among the other problems. */
  about?: Subject;
  /** The headline. */
  why: Phrase;
  /** What to do. */
  next?: Phrase;
  /** The rows of the delivered messages that it warns of. Their receivers are named below the headline. */
  delivered?: number[];
  /** Becomes the one filled button. */
  advised?: OptionalAction;
  actions?: OptionalAction[];
  /** Whether the order needs no operator. */
  calm?: boolean;
};

/** The verdict that applies, with only those actions that the user may take. */
interface Diagnosis extends Verdict {
  advised?: Action;
  actions: Action[];
  deadlines: Phrase[];
  droppedSteps: Phrase[];
  notes: Phrase[];
  possibleCauses: Phrase[];
  otherProblems: OtherProblem[];
}

type Reached = { links: Phrase[]; unfinished: Phrase[] };
