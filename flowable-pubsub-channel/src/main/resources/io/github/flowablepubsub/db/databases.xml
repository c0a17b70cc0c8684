<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<!--
    What databases write differently. All statements of the mappers are written once and include these fragments, as in

        <include refid="pubsub.micros"><property name="column" value="DUE_AT_"/></include>

    A new database needs:
    * for Oracle, SQL Server and DB2 first a fragment in place of each "limit", "for update skip locked" and "current_timestamp(6)";
      Oracle takes '' for null, so it also needs another value for "no tenant"
    * its name in "databases" and a variant of each fragment, here
    * its scripts in create/ and drop/, beside this file
    * the codes of its failures in FailureRule.ALL, as far as they are not standard SQLStates: others count as the process's
    * a server in the tests' package testdb, and a subclass of each of their contracts, such as InboxContract
-->
<mapper namespace="pubsub">

    <!-- The databases that have variants below, as Flowable names them. With any other one the engine does not start. -->
    <sql id="databases">h2, postgres, mysql</sql>

    <!-- A time column as microseconds since 1970 (UTC). Times go in and out so: drivers and session time zones have no say. -->
    <sql id="micros" databaseId="h2">cast(extract(epoch from ${column}) * 1000000 as bigint)</sql>
    <sql id="micros" databaseId="postgres">cast(extract(epoch from ${column}) * 1000000 as bigint)</sql>
    <sql id="micros" databaseId="mysql">cast(unix_timestamp(${column}) * 1000000 as signed)</sql>

    <!-- Microseconds as a value for a time column. H2 adds days first: it counts nanoseconds, which overflow in the year 2262.
         MySQL's and MariaDB's TIMESTAMP ends in January 2038. -->
    <sql id="time" databaseId="h2">dateadd(microsecond, mod(${micros}, 86400000000), dateadd(day, ${micros} / 86400000000, timestamp with time zone '1970-01-01 00:00:00+00:00'))</sql>
    <sql id="time" databaseId="postgres">(timestamp with time zone 'epoch' + ${micros} * interval '1 microsecond')</sql>
    <sql id="time" databaseId="mysql">from_unixtime(least(${micros}, 2147483646000000) * 0.000001)</sql>

    <!-- The time that lies so many microseconds before the database's clock. -->
    <sql id="ago" databaseId="h2"><include refid="pubsub.time"><property name="micros" value="(cast(extract(epoch from current_timestamp(6)) * 1000000 as bigint) - ${micros})"/></include></sql>
    <sql id="ago" databaseId="postgres"><include refid="pubsub.time"><property name="micros" value="(cast(extract(epoch from current_timestamp(6)) * 1000000 as bigint) - ${micros})"/></include></sql>
    <sql id="ago" databaseId="mysql"><include refid="pubsub.time"><property name="micros" value="(cast(unix_timestamp(current_timestamp(6)) * 1000000 as signed) - ${micros})"/></include></sql>

    <!-- A column in a condition that only checks rows found otherwise. PostgreSQL takes a partial index of rows that are open or
         wait to be almost empty, which its statistics say and a long transaction makes wrong by any number of dead entries: read
         whole, it is estimated to be no dearer than the one entry of the primary key. So only statements that ask for the index's
         other columns may use it. -->
    <sql id="unindexed" databaseId="h2">${column}</sql>
    <sql id="unindexed" databaseId="postgres">(${column} || '')</sql>
    <sql id="unindexed" databaseId="mysql">${column}</sql>

    <!-- Statements with times run in UTC. Only MySQL and MariaDB need that: there a TIMESTAMP on its way in or out is in the
         session's time zone, where one hour of the year comes twice. The statement begins with "inUtc", which is MariaDB's way; after
         its verb stands "utcHint", which is MySQL's and a comment for MariaDB. -->
    <sql id="inUtc" databaseId="h2"/>
    <sql id="inUtc" databaseId="postgres"/>
    <sql id="inUtc" databaseId="mysql">/*M!100102 set statement time_zone = '+00:00' for */</sql>
    <sql id="utcHint" databaseId="h2"/>
    <sql id="utcHint" databaseId="postgres"/>
    <sql id="utcHint" databaseId="mysql">/*+ SET_VAR(time_zone = '+00:00') */</sql>

    <!-- The same for all databases: the beginning of a statement with times, the database's clock in microseconds, and a parameter
         that is an OffsetDateTime. -->
    <sql id="select"><include refid="pubsub.inUtc"/> select <include refid="pubsub.utcHint"/></sql>
    <sql id="update"><include refid="pubsub.inUtc"/> update <include refid="pubsub.utcHint"/></sql>
    <sql id="insert"><include refid="pubsub.inUtc"/> insert <include refid="pubsub.utcHint"/></sql>
    <sql id="clock"><include refid="pubsub.micros"><property name="column" value="current_timestamp(6)"/></include></sql>
    <sql id="instant"><include refid="pubsub.time"><property name="micros" value="#{${parameter},javaType=java.time.OffsetDateTime,jdbcType=BIGINT}"/></include></sql>

</mapper>
