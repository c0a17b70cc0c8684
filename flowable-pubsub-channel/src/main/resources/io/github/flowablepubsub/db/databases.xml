<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<!--
    SQL fragments that differ between databases. Each mapper statement is written once and includes them, as in

        <include refid="pubsub.micros"><property name="column" value="DUE_AT_"/></include>

    "Add a database" in docs/contributing/checklists.md lists everything that a new database needs.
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

    <!-- "clock" for a statement late in the app's transaction. H2 can only tell the transaction's start. -->
    <sql id="statementClock"><include refid="pubsub.clock"/></sql>
    <sql id="statementClock" databaseId="postgres"><include refid="pubsub.micros"><property name="column" value="statement_timestamp()"/></include></sql>

    <!-- The database's current time minus the given microseconds. -->
    <sql id="ago" databaseId="h2"><include refid="pubsub.time"><property name="micros" value="(cast(extract(epoch from current_timestamp(6)) * 1000000 as bigint) - ${micros})"/></include></sql>
    <sql id="ago" databaseId="postgres"><include refid="pubsub.time"><property name="micros" value="(cast(extract(epoch from current_timestamp(6)) * 1000000 as bigint) - ${micros})"/></include></sql>
    <sql id="ago" databaseId="mysql"><include refid="pubsub.time"><property name="micros" value="(cast(unix_timestamp(current_timestamp(6)) * 1000000 as signed) - ${micros})"/></include></sql>

    <!--
        Keeps the planner from using an index for a condition that only filters rows found by another column. PostgreSQL's
        statistics show the partial indexes of open and waiting rows as almost empty, so it rates a full scan of one as
        cheap as a primary key lookup. A long transaction can fill them with dead tuples, so only statements that also
        restrict their other columns may use them.
    -->
    <sql id="unindexed" databaseId="h2">${column}</sql>
    <sql id="unindexed" databaseId="postgres">(${column} || '')</sql>
    <sql id="unindexed" databaseId="mysql">concat(${column}, '')</sql>

    <!--
        Holds for every order key, and lets the planner use an index whose condition names that column. MySQL needs none,
        and would pad the empty string with spaces, which sort after control characters.
    -->
    <sql id="anyOrderKey" databaseId="h2">ORDER_KEY_ >= ''</sql>
    <sql id="anyOrderKey" databaseId="postgres">ORDER_KEY_ >= ''</sql>
    <sql id="anyOrderKey" databaseId="mysql">true</sql>

    <!--
        A match key's "column" in a comparison with the engine's CONFIGURATION_, a hash. MySQL uses no index on that
        column for a value of a wider character set, and the engine's tables have a narrower one than ours.
    -->
    <sql id="hash" databaseId="h2">${column}</sql>
    <sql id="hash" databaseId="postgres">${column}</sql>
    <sql id="hash" databaseId="mysql">convert(${column} using ascii)</sql>

    <!-- The engine's event subscriptions "s", for a lookup by CONFIGURATION_ that runs once per row of another table. -->
    <sql id="byConfiguration" databaseId="h2">${prefix}ACT_RU_EVENT_SUBSCR s</sql>
    <sql id="byConfiguration" databaseId="postgres">${prefix}ACT_RU_EVENT_SUBSCR s</sql>
    <sql id="byConfiguration" databaseId="mysql">${prefix}ACT_RU_EVENT_SUBSCR s force index (ACT_IDX_EVENT_SUBSCR_CONFIG_)</sql>

    <!--
        The inbox under the alias "row", read through one index whatever the statistics say. A planner that expects one
        row in a channel rates all indexes that begin with the channel alike, and may read the whole channel.

        MySQL takes the name of the "index". PostgreSQL has no hints, so it gets the partial index's "predicate", which
        the statement must imply. The planner drops the whole condition if it uses that index, and charges every other
        plan for the subquery, which never runs.
    -->
    <sql id="indexed" databaseId="h2">${prefix}FLW_PUBSUB_INBOX ${row}</sql>
    <sql id="indexed" databaseId="postgres">
        (select * from ${prefix}FLW_PUBSUB_INBOX
            where (${predicate}) or (select g from generate_series(1, 10000) g where g = ID_) is not null) ${row}
    </sql>
    <sql id="indexed" databaseId="mysql">${prefix}FLW_PUBSUB_INBOX ${row} force index (FLW_PUBSUB_INBOX_${index})</sql>

    <sql id="openByLane">
        <include refid="pubsub.indexed">
            <property name="index" value="LANE"/><property name="predicate" value="STATE_ = 'OPEN' and ORDER_KEY_ is not null"/>
        </include>
    </sql>
    <sql id="waitingByLane">
        <include refid="pubsub.indexed">
            <property name="index" value="WAIT"/><property name="predicate" value="STATE_ = 'WAITING' and ORDER_KEY_ is not null"/>
        </include>
    </sql>
    <sql id="parkedByLane">
        <include refid="pubsub.indexed">
            <property name="index" value="LANE"/><property name="predicate" value="STATE_ = 'PARKED' and ORDER_KEY_ is not null"/>
        </include>
    </sql>
    <sql id="waitingByReason">
        <include refid="pubsub.indexed">
            <property name="index" value="WALK"/><property name="predicate" value="STATE_ = 'WAITING' and ID_ is not null"/>
        </include>
    </sql>
    <sql id="byDueTime">
        <include refid="pubsub.indexed">
            <property name="index" value="DUE"/><property name="predicate" value="STATE_ in ('OPEN', 'WAITING') and NEXT_ATTEMPT_ is not null"/>
        </include>
    </sql>
    <sql id="byMatchKey">
        <include refid="pubsub.indexed">
            <property name="index" value="MATCH"/>
            <property name="predicate" value="STATE_ in ('OPEN', 'WAITING', 'PARKED') and MATCH_KEY_ is not null"/>
        </include>
    </sql>
    <sql id="withoutMatchKey">
        <include refid="pubsub.indexed">
            <property name="index" value="MATCH"/>
            <property name="predicate" value="STATE_ in ('OPEN', 'WAITING', 'PARKED') and MATCH_KEY_ is null"/>
        </include>
    </sql>
    <sql id="byOlderRow">
        <include refid="pubsub.indexed">
            <property name="index" value="YIELDS"/><property name="predicate" value="YIELDS_TO_ is not null"/>
        </include>
    </sql>
    <sql id="byResendHash">
        <include refid="pubsub.indexed">
            <property name="index" value="RESEND"/><property name="predicate" value="RESEND_HASH_ is not null"/>
        </include>
    </sql>
    <sql id="byEnteredKey">
        <include refid="pubsub.indexed">
            <property name="index" value="ENTERED"/><property name="predicate" value="ENTERED_KEY_ is not null"/>
        </include>
    </sql>
    <sql id="byFinishTime">
        <include refid="pubsub.indexed">
            <property name="index" value="DONE"/><property name="predicate" value="FINISHED_AT_ is not null"/>
        </include>
    </sql>

    <!-- The match keys "k" by their value, and the inbox by its message ids, for a lookup in a subquery. -->
    <sql id="byMatchKeyOfTable">${prefix}FLW_PUBSUB_MATCH_KEY k</sql>
    <sql id="byMatchKeyOfTable" databaseId="mysql">${prefix}FLW_PUBSUB_MATCH_KEY k force index (FLW_PUBSUB_MATCH_KEY_CONF)</sql>
    <sql id="byMessageId">${prefix}FLW_PUBSUB_INBOX</sql>
    <sql id="byMessageId" databaseId="mysql">${prefix}FLW_PUBSUB_INBOX force index (FLW_PUBSUB_INBOX_MESSAGE)</sql>

    <!--
        The rows "r" of a "table" that meet the condition "scope", and whose "column" has one of the values "many" (see
        ManyValues). It ends in a where clause. PostgreSQL gets one lookup per value, because with "in" it reads the whole
        scope if it expects that to be small. "columns" lists what the statement needs, and "hint" is for MySQL.
    -->
    <sql id="byKeys" databaseId="h2">${prefix}${table} r where ${scope} and ${column} in (#{many})</sql>
    <sql id="byKeys" databaseId="postgres">
        unnest(array[#{many}]) k (KEY_) cross join lateral (
            select ${columns} from ${prefix}${table} where ${scope} and ${column} = k.KEY_ offset 0) r
        where true
    </sql>
    <sql id="byKeys" databaseId="mysql">${prefix}${table} r ${hint} where ${scope} and ${column} in (#{many})</sql>

    <!--
        Compares a row id with the parameter "ids". For a long list, PostgreSQL scans a table of thousands of rows, and a
        prepared statement then compares each row with each id. It expects only ten ids of a subquery, and looks them up.
    -->
    <sql id="inIds">
        <choose><when test="_databaseId == 'postgres' and ids.size() > 10">
            = any(array(select unnest(array[<foreach collection="ids" item="v" separator=",">#{v}</foreach>])))
        </when><otherwise>
            in <foreach collection="ids" item="v" open="(" separator="," close=")">#{v}</foreach>
        </otherwise></choose>
    </sql>

    <sql id="messagesById">
        <include refid="pubsub.byKeys">
            <property name="table" value="FLW_PUBSUB_INBOX"/><property name="column" value="MESSAGE_ID_"/>
            <property name="scope" value="CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}"/>
            <property name="hint" value="force index (FLW_PUBSUB_INBOX_MESSAGE)"/>
        </include>
    </sql>
    <sql id="lanesByKey">
        <include refid="pubsub.byKeys">
            <property name="table" value="FLW_PUBSUB_LANE"/><property name="column" value="ORDER_KEY_"/>
            <property name="scope" value="CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}"/>
            <property name="hint" value="force index (PRIMARY)"/>
        </include>
    </sql>
    <sql id="holdersByKey">
        <include refid="pubsub.byKeys">
            <property name="table" value="FLW_PUBSUB_DEDUP"/><property name="column" value="DEDUP_KEY_"/>
            <property name="scope" value="CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}"/>
            <property name="hint" value="force index (PRIMARY)"/>
        </include>
    </sql>

    <!--
        What "byKeys" does, as the condition of a delete: the channel's rows whose "column" has one of the values that
        the fragment "keys" lists. The column must be unique within the channel.
    -->
    <sql id="hasKey" databaseId="h2"><include refid="pubsub.inKeys"/></sql>
    <sql id="hasKey" databaseId="postgres">
        ctid = any(array(select (select ctid from ${prefix}${table}
                where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId} and ${column} = k.KEY_)
            from unnest(array[<include refid="${keys}"/>]) k (KEY_)))
    </sql>
    <sql id="hasKey" databaseId="mysql"><include refid="pubsub.inKeys"/></sql>
    <sql id="inKeys">
        CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId} and ${column} in (<include refid="${keys}"/>)
    </sql>

    <!--
        Deletes the rows of a "table" whose "column", the first of its primary key, is in the parameter "ids". With "in",
        MySQL scans a small table despite any hint, and waits for every uncommitted row. The join leaves it one lookup per
        id. "type" is MySQL's type of the ids. The statement ends in a condition.
    -->
    <sql id="deleteByKey">
        delete from ${prefix}${table} where ${column} in <foreach collection="ids" item="v" open="(" separator="," close=")">#{v}</foreach>
    </sql>
    <sql id="deleteByKey" databaseId="mysql">
        delete ${prefix}${table}
        from (<foreach collection="ids" item="v" separator=" union all ">select cast(#{v} as ${type}) ID_</foreach>) k
            straight_join ${prefix}${table} force index (PRIMARY) on ${prefix}${table}.${column} = k.ID_
    </sql>
    <sql id="deleteByIds">
        <include refid="pubsub.deleteByKey"><property name="column" value="ID_"/><property name="type" value="signed"/></include>
    </sql>

    <!-- The same for a table of the engine. See "hash" for the character set. -->
    <sql id="deleteByEngineIds">
        <include refid="pubsub.deleteByKey">
            <property name="column" value="ID_"/><property name="type" value="char(64) character set ascii"/>
        </include>
    </sql>

    <!--
        Outer-joins the rows of a "table" that an index finds by the condition "on", under the alias "row". The subquery
        leaves PostgreSQL no join order or method but one lookup per row.
    -->
    <sql id="lookUp" databaseId="h2">left join ${prefix}${table} ${row} on ${on}</sql>
    <sql id="lookUp" databaseId="postgres">
        left join lateral (select * from ${prefix}${table} ${row} where ${on} offset 0) ${row} on true
    </sql>
    <sql id="lookUp" databaseId="mysql">left join ${prefix}${table} ${row} on ${on}</sql>

    <sql id="joinMessage">
        <include refid="pubsub.lookUp"><property name="table" value="FLW_PUBSUB_INBOX"/><property name="row" value="i"/></include>
    </sql>

    <!--
        Limits a page that is in index order to the parameter "limit". The subquery hides the value from PostgreSQL, which
        reads and sorts all rows if it expects fewer than that.
    -->
    <sql id="limit" databaseId="h2">limit #{limit}</sql>
    <sql id="limit" databaseId="postgres">limit (select #{limit})</sql>
    <sql id="limit" databaseId="mysql">limit #{limit}</sql>

    <!--
        Begins a select that looks up a long list of values in an engine column that may be null in most rows. From 200
        values on, MySQL and MariaDB estimate the rows per value by the statistics. These count the nulls as one frequent
        value, so a table scan looks cheaper. The setting has them ask the index for each value instead.
    -->
    <sql id="selectByList">select</sql>
    <sql id="selectByList" databaseId="mysql">
        /*M!100310 set statement eq_range_index_dive_limit = 0 for */ select /*+ SET_VAR(eq_range_index_dive_limit = 0) */
    </sql>

    <!--
        Begins a select whose tables are joined in the order of its text. MySQL and MariaDB otherwise reorder a "lookUp"
        whose row must exist, and can start at the wrong end if their statistics are out of date.
    -->
    <sql id="selectInOrder">select</sql>
    <sql id="selectInOrder" databaseId="mysql">select straight_join</sql>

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
