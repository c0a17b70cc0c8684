<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<!--
    SQL fragments that differ between databases. Each mapper statement is written once and includes them, as in

        <include refid="pubsub.micros"><property name="column" value="DUE_AT_"/></include>

    A new database needs:
    * for Oracle, SQL Server and DB2, first a fragment in place of each "limit", "for update skip locked" and
      "current_timestamp(6)"; Oracle treats '' as null, so it also needs another value for "no tenant"
    * its name in the fragment "databases", and a variant of each fragment in this file
    * its scripts in create/ and drop/, beside this file
    * its error codes in FailureRule.ALL, unless they are standard SQLStates; unlisted codes count as process failures
    * a server in the test package testdb, and a subclass of each contract test, such as InboxContract
-->
<mapper namespace="pubsub">

    <!-- The supported databases, by Flowable's names for them. The engine refuses to start on any other. -->
    <sql id="databases">h2, postgres, mysql</sql>

    <!--
        Converts a timestamp column to microseconds since 1970 (UTC). All times are passed in this form, so that drivers
        and session time zones can't shift them.
    -->
    <sql id="micros" databaseId="h2">cast(extract(epoch from ${column}) * 1000000 as bigint)</sql>
    <sql id="micros" databaseId="postgres">cast(extract(epoch from ${column}) * 1000000 as bigint)</sql>
    <sql id="micros" databaseId="mysql">cast(unix_timestamp(${column}) * 1000000 as signed)</sql>

    <!--
        Selects a timestamp for an OffsetDateTime, like "micros". PostgreSQL's driver reads the column exactly and in UTC,
        and the server would prepare the conversion anew for each execution.
    -->
    <sql id="timestamp" databaseId="postgres">${column}</sql>
    <sql id="timestamp" databaseId="h2"><include refid="pubsub.micros"/></sql>
    <sql id="timestamp" databaseId="mysql"><include refid="pubsub.micros"/></sql>

    <!--
        Converts microseconds since 1970 to a timestamp. H2 adds the days first, because it counts nanoseconds, which
        overflow in the year 2262. MySQL's and MariaDB's TIMESTAMP ends in January 2038, so the value is capped.
    -->
    <sql id="time" databaseId="h2">dateadd(microsecond, mod(${micros}, 86400000000), dateadd(day, ${micros} / 86400000000, timestamp with time zone '1970-01-01 00:00:00+00:00'))</sql>
    <sql id="time" databaseId="postgres">(timestamp with time zone 'epoch' + ${micros} * interval '1 microsecond')</sql>
    <sql id="time" databaseId="mysql">from_unixtime(least(${micros}, 2147483646000000) * 0.000001)</sql>

    <!--
        The time of this statement. On PostgreSQL and H2, current_timestamp is the start of the transaction. H2 has no
        other clock, so it adds the parameter "elapsed": the transaction's age in microseconds.
    -->
    <sql id="statementTime" databaseId="h2">dateadd(microsecond, cast(#{elapsed} as bigint), current_timestamp(6))</sql>
    <sql id="statementTime" databaseId="postgres">statement_timestamp()</sql>
    <sql id="statementTime" databaseId="mysql">current_timestamp(6)</sql>

    <!-- The database's current time minus the given microseconds. -->
    <sql id="ago" databaseId="h2"><include refid="pubsub.time"><property name="micros" value="(cast(extract(epoch from current_timestamp(6)) * 1000000 as bigint) - ${micros})"/></include></sql>
    <sql id="ago" databaseId="postgres"><include refid="pubsub.time"><property name="micros" value="(cast(extract(epoch from current_timestamp(6)) * 1000000 as bigint) - ${micros})"/></include></sql>
    <sql id="ago" databaseId="mysql"><include refid="pubsub.time"><property name="micros" value="(cast(unix_timestamp(current_timestamp(6)) * 1000000 as signed) - ${micros})"/></include></sql>

    <!--
        Keeps PostgreSQL from using an index for a condition that only filters rows found by another column. Its
        statistics show the partial indexes of open and waiting rows as almost empty, so it rates a full scan of one as
        cheap as a primary key lookup. A long transaction can fill them with dead tuples, so only statements that also
        restrict their other columns may use them.
    -->
    <sql id="unindexed" databaseId="h2">${column}</sql>
    <sql id="unindexed" databaseId="postgres">(${column} || '')</sql>
    <sql id="unindexed" databaseId="mysql">${column}</sql>

    <!--
        Runs a statement with timestamps in UTC. Only MySQL and MariaDB need this: they convert a TIMESTAMP to and from
        the session's time zone, in which one hour a year is ambiguous. "inUtc" precedes the statement and works on
        MariaDB. "utcHint" follows the verb and works on MySQL; MariaDB reads it as a comment.
    -->
    <sql id="inUtc" databaseId="h2"/>
    <sql id="inUtc" databaseId="postgres"/>
    <sql id="inUtc" databaseId="mysql">/*M!100102 set statement time_zone = '+00:00' for */</sql>
    <sql id="utcHint" databaseId="h2"/>
    <sql id="utcHint" databaseId="postgres"/>
    <sql id="utcHint" databaseId="mysql">/*+ SET_VAR(time_zone = '+00:00') */</sql>

    <!--
        Fragments for all databases: "select", "update" and "insert" begin a statement in UTC, "clock" is the database's
        time in microseconds, and "instant" binds an OffsetDateTime parameter.
    -->
    <sql id="select"><include refid="pubsub.inUtc"/> select <include refid="pubsub.utcHint"/></sql>
    <sql id="update"><include refid="pubsub.inUtc"/> update <include refid="pubsub.utcHint"/></sql>
    <sql id="insert"><include refid="pubsub.inUtc"/> insert <include refid="pubsub.utcHint"/></sql>
    <sql id="clock"><include refid="pubsub.micros"><property name="column" value="current_timestamp(6)"/></include></sql>
    <sql id="instant"><include refid="pubsub.time"><property name="micros" value="#{${parameter},javaType=java.time.OffsetDateTime,jdbcType=BIGINT}"/></include></sql>

</mapper>
