/** The modules under test, so that their long path stands in one place. */
/* eslint-disable max-len -- a path can't be wrapped */
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/components/times.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/advice.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/bulk-warnings.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/delivery-warnings.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/diagnose.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/dropped-steps.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/messages.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/receivers.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/warnings.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/diagnosis/entering.js";
export * from "../../flowable-pubsub-starter/src/main/resources/io/github/flowablepubsub/starter/console/text/json.js";
