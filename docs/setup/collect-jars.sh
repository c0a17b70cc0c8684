#!/usr/bin/env bash
# Copies the starter and the jars that it needs into a folder, except the libraries that a packaged app already has.
# Usage: collect-jars.sh APP.war|APP_LIB_FOLDER TARGET_FOLDER
set -euo pipefail
[ $# = 2 ] || { sed -n '3s/^# //p' "$0"; exit 2; }
if [ -d "$1" ]; then present=$(ls "$1"); else present=$(jar tf "$1"); fi
grep -q 'flowable-engine-[0-9].*\.jar$' <<< "$present" || { echo "$1 has no flowable-engine jar. Name the app's war, or its WEB-INF/lib"; exit 1; }
if grep -Eq '(^|/)(flowable-engine-[56]|spring-boot-([12]|3\.0))\..*jar$' <<< "$present"; then
  echo "$1 can't load the starter, which needs Flowable 7.0 and Spring Boot 3.1 or later."
  echo "Add the jars to flowable-rest 7.2 or later instead, and point the Admin UI at it. See docs/versions.md#flowable-rest"
  exit 1
fi
version=$(awk -F '</?version>' 'NF > 1 { print $2; exit }' "$(dirname "$0")/../../pom.xml")

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cat > "$work/pom.xml" <<POM
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>local</groupId><artifactId>collect</artifactId><version>0</version>
  <dependencies><dependency>
    <groupId>io.github.flowablepubsub</groupId><artifactId>flowable-pubsub-starter</artifactId><version>$version</version>
  </dependency></dependencies>
</project>
POM
mvn -B -ntp -q -f "$work" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$work/all"

library() { sed -E 's#.*/##; s/-[0-9][0-9.]*([.-].*)?\.jar$//'; }
mkdir -p "$2"
for jar in "$work"/all/*.jar; do
  if grep -qxF "$(library <<< "$jar")" <<< "$(library <<< "$present")"; then
    echo "Left out, the app has it: $(basename "$jar")"
  else
    cp "$jar" "$2"
  fi
done
