<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.CopyMapper">

    <sql id="rows">
        ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, TENANT_ID_, MESSAGE_ID_, EVENT_KEY_, ORDER_KEY_, STATE_, REASON_, ATTEMPTS_,
        PUBLISHED_AT_, NEXT_ATTEMPT_, BODY_HASH_, ORIGINAL_HASH_, DEDUP_KEY_, RECHECK_, COPY_OF_, ENTERED_AS_
        from ${prefix}FLW_PUBSUB_INBOX
    </sql>

    <!-- The hashes leave out the header fields, which only a row with a deduplication key has hashed. -->
    <sql id="relative">
        ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, TENANT_ID_, MESSAGE_ID_, EVENT_KEY_, ORDER_KEY_, STATE_, REASON_,
        <include refid="pubsub.micros"><property name="column" value="PUBLISHED_AT_"/></include> PUBLISHED_,
        <include refid="pubsub.micros"><property name="column" value="NEXT_ATTEMPT_"/></include> NEXT_,
        left(BODY_HASH_, 32) HASH_, left(ORIGINAL_HASH_, 32) ORIGINAL_, DEDUP_KEY_,
        <include refid="io.github.flowablepubsub.store.InboxMapper.recheck"/> CHECKS_, COPY_OF_, ENTERED_AS_
    </sql>

    <sql id="relatives"><include refid="relative"/> from ${prefix}FLW_PUBSUB_INBOX</sql>

    <sql id="own">(select ${of} from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id})</sql>

    <!-- How long Google's client retries a publish. -->
    <sql id="window">interval '10' minute</sql>

    <sql id="ofEvents">
        EVENT_KEY_ in <foreach collection="events" item="v" open="(" separator="," close=")">#{v,jdbcType=VARCHAR}</foreach>
        and (#{tenant} = '' or TENANT_ID_ in ('', #{tenant}))
    </sql>

    <sql id="published"><include refid="own"><property name="of" value="PUBLISHED_AT_"/></include></sql>

    <!-- coalesce() keeps H2 from reading the rows without a hash. -->
    <sql id="sameHash">
        <include refid="relative"/> from <include refid="pubsub.byResendHash"><property name="row" value="c"/></include>
        where RESEND_HASH_ = <include refid="own"><property name="of" value="coalesce(RESEND_HASH_, '-')"/></include>
    </sql>

    <sql id="series">
        select 'SERIES', <include refid="sameHash"/>
            and PUBLISHED_AT_ >= <include refid="published"/> - <include refid="window"/> - <include refid="window"/>
            and PUBLISHED_AT_ &lt; <include refid="published"/> - <include refid="window"/>
        order by RESEND_HASH_, PUBLISHED_AT_ limit 1
    </sql>

    <!--
        The oldest suffice: each later one is a resend of one of them. A discarded row may have repeated an entry. 50 is
        Relatives.MAX_EQUAL.
    -->
    <sql id="equal">
        select 'EQUAL', <include refid="sameHash"/>
            and PUBLISHED_AT_ >= <include refid="published"/> - <include refid="window"/>
            and PUBLISHED_AT_ &lt;= <include refid="published"/> + <include refid="window"/>
            and ID_ + 0 &lt;&gt; #{id} and (concat(STATE_, '') &lt;&gt; 'DISCARDED' or ENTERED_AS_ is not null)
        order by RESEND_HASH_, PUBLISHED_AT_ limit 50
    </sql>

    <!--
        The messages without a correlation key can be most of the table, so only the nearest are compared. concat() and
        "+ 0" leave the index on the correlation key as the only one to use.
    -->
    <sql id="twins">
        select 'TWIN', <include refid="relative"/> from (
            <choose><when test="key != null">
                select <include refid="rows"/> where CORRELATION_KEY_ = #{key} and ID_ + 0 &lt;&gt; #{id}
            </when><otherwise>
                select * from (select <include refid="rows"/> where CORRELATION_KEY_ is null and ID_ &lt; #{id}
                    order by CORRELATION_KEY_ desc, ID_ desc limit 1000) earlier_
                union all
                select * from (select <include refid="rows"/> where CORRELATION_KEY_ is null and ID_ > #{id}
                    order by CORRELATION_KEY_, ID_ limit 1000) later_
            </otherwise></choose>) c
        cross join (select left(BODY_HASH_, 32) OWN_HASH_, left(ORIGINAL_HASH_, 32) OWN_ORIGINAL_, DEDUP_KEY_ OWN_KEY_,
            CHANNEL_KEY_ OWN_CHANNEL_, CHANNEL_TENANT_ID_ OWN_TENANT_ from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id}) r
        where <include refid="ofEvents"/> and (DEDUP_KEY_ = OWN_KEY_
            or (left(BODY_HASH_, 32) in (OWN_HASH_, OWN_ORIGINAL_) or left(ORIGINAL_HASH_, 32) in (OWN_HASH_, OWN_ORIGINAL_))
                and (DEDUP_KEY_ is null or OWN_KEY_ is null or CHANNEL_KEY_ &lt;&gt; OWN_CHANNEL_ or CHANNEL_TENANT_ID_ &lt;&gt; OWN_TENANT_))
        order by case STATE_ when 'DONE' then 0 when 'PARKED' then 2 when 'DISCARDED' then 3 else 1 end, ID_ + 0 desc
        limit 100
    </sql>

    <!-- A key can have millions of rows. Of those that Relatives treats alike, the newest answer its questions. -->
    <sql id="sameKey">
        select 'SAME_KEY', <include refid="relative"/> from (
            select row_number() over (
                    partition by STATE_, REASON_, RECHECK_, EVENT_KEY_, CHANNEL_KEY_, case when DEDUP_KEY_ is null then 0 else 1 end
                    order by ID_ desc) NEWEST_,
                <include refid="rows"/> where CORRELATION_KEY_ = #{key} and <include refid="ofEvents"/>) key_
        where NEWEST_ &lt;= 1000
    </sql>

    <!-- Each part selects the result's columns itself: H2 plans a derived table anew at each level of nesting. -->
    <select id="related" resultType="io.github.flowablepubsub.store.Relative" flushCache="true">
        <include refid="pubsub.select"/> concat('SELF', '') KIND_, <include refid="relatives"/> where ID_ = #{id}
        <if test="id != 0">
            union all select 'LINKED', <include refid="relatives"/>
            where ID_ = <include refid="own"><property name="of" value="COPY_OF_"/></include>
            union all select 'LINKED', <include refid="relatives"/>
            where ID_ = <include refid="own"><property name="of" value="ENTERED_AS_"/></include>
            union all (<include refid="equal"/>)
            union all (<include refid="series"/>)
        </if>
        <if test="events.size() > 0">
            <if test="key != null and id != 0">
                union all select 'ENTRY', <include refid="relative"/>
                from <include refid="pubsub.byEnteredKey"><property name="row" value="c"/></include> where ENTERED_KEY_ = #{key}
                    and <include refid="ofEvents"/>
            </if>
            <if test="reach.name() != 'LOOKALIKES' and id != 0">union all (<include refid="twins"/>)</if>
            <if test="reach.name() == 'KEY' and key != null">union all <include refid="sameKey"/></if>
        </if>
    </select>

    <update id="link">
        update ${prefix}FLW_PUBSUB_INBOX set COPY_OF_ = #{original,jdbcType=BIGINT}, ENTERED_AS_ = #{entry,jdbcType=BIGINT}
        where ID_ = #{id}
    </update>

    <update id="closeEntry">
        update ${prefix}FLW_PUBSUB_INBOX set ENTERED_KEY_ = null where ID_ = #{id} and concat(ENTERED_KEY_, '') &lt;&gt; ''
    </update>
</mapper>
