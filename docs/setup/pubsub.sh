#!/usr/bin/env bash
# Creates a topic, if there is none, and what an app needs to receive its messages: a subscription, a dead-letter topic, and the permissions.
# Usage: pubsub.sh PROJECT TOPIC SUBSCRIPTION SERVICE_ACCOUNT_OF_THE_APP
set -euo pipefail
export CLOUDSDK_CORE_PROJECT=$1
topic=$2
subscription=$3
app=serviceAccount:$4
dead_letters=$subscription-dead-letters
pubsub=serviceAccount:service-$(gcloud projects describe "$1" --format='value(projectNumber)')@gcp-sa-pubsub.iam.gserviceaccount.com

gcloud pubsub topics describe "$topic" > /dev/null || gcloud pubsub topics create "$topic"
gcloud pubsub topics create "$dead_letters"
# An early message is tried for about two hours. The order can't be switched on later; without ordering keys it changes nothing.
gcloud pubsub subscriptions create "$subscription" --topic="$topic" --expiration-period=never --enable-message-ordering \
  --min-retry-delay=10s --max-retry-delay=600s --dead-letter-topic="$dead_letters" --max-delivery-attempts=20
# No longer than policy.deduplication.window of the channel that reads them.
gcloud pubsub subscriptions create "$dead_letters" --topic="$dead_letters" --expiration-period=never --message-retention-duration="${DEAD_LETTER_RETENTION_DAYS:-7}d"

# Pub/Sub itself moves the dead letters.
gcloud pubsub topics add-iam-policy-binding "$dead_letters" --member="$pubsub" --role=roles/pubsub.publisher
gcloud pubsub subscriptions add-iam-policy-binding "$subscription" --member="$pubsub" --role=roles/pubsub.subscriber
# The app reads messages, and the settings, so that it can warn of wrong ones.
gcloud pubsub subscriptions add-iam-policy-binding "$subscription" --member="$app" --role=roles/pubsub.subscriber
gcloud pubsub subscriptions add-iam-policy-binding "$subscription" --member="$app" --role=roles/pubsub.viewer
gcloud pubsub subscriptions add-iam-policy-binding "$dead_letters" --member="$app" --role=roles/pubsub.subscriber
gcloud pubsub subscriptions add-iam-policy-binding "$dead_letters" --member="$app" --role=roles/pubsub.viewer

# An Avro channel fetches the revisions of the topic's schema. gcloud can grant that only for the schema's whole project.
schema=$(gcloud pubsub topics describe "$topic" --format='value(schemaSettings.schema)')
if [[ $schema == projects/* && $(gcloud pubsub schemas describe "$schema" --format='value(type)') == AVRO ]]; then
  gcloud pubsub topics add-iam-policy-binding "$topic" --member="$app" --role=roles/pubsub.viewer
  gcloud projects add-iam-policy-binding "$(cut -d/ -f2 <<< "$schema")" --member="$app" --role=roles/pubsub.viewer --condition=None
fi
