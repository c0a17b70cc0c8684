#!/usr/bin/env bash
# Copies the starter and the jars that it needs into a folder, except the libraries that a packaged app already has.
# Usage: collect-jars.sh APP.war|APP_LIB_FOLDER TARGET_FOLDER
set -euo pipefail
[ $# = 2 ] || { sed -n '3s/^# //p' "$0"; exit 2; }
if [ -d "$1" ]; then present=$(ls "$1"); else present=$(jar tf "$1"); fi
grep -q 'flowable-engine-[0-9].*\.jar$' <<< "$present" || { echo "$1 has no flowable-engine jar. Name the app's war, or its WEB-INF/lib"; exit 1; }
version=$(sed -n '0,/<version>/s#.*<version>\(.*\)</version>#\1#p' "$(dirname "$0")/../../pom.xml")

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
