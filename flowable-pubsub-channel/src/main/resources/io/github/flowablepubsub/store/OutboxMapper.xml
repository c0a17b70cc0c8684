<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.OutboxMapper">

    <sql id="ofIds">ID_ in <foreach collection="ids" item="v" open="(" separator="," close=")">#{v}</foreach></sql>

    <!-- While a row has an owner, NEXT_ATTEMPT_ is the end of the lease. -->
    <sql id="available">STATE_ != 'DEAD_LETTERED' and (OWNER_ = #{node} or <include refid="pubsub.statementClock"/> >= NEXT_ATTEMPT_)</sql>

    <sql id="previous">
        (select p.ID_ from ${prefix}FLW_PUBSUB_OUTBOX p where p.LANE_ = o.LANE_ and o.ID_ > p.ID_
            order by p.LANE_ desc, p.ID_ desc limit 1)
    </sql>

    <sql id="selectRows">
        <include refid="pubsub.select"/> ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, LANE_, <include refid="previous"/> PREVIOUS_, SIZE_,
            case when OWNER_ = #{node} then NEXT_ATTEMPT_ - <include refid="pubsub.statementClock"/> else 0 end LEASE_,
            case when <include refid="available"/> then 1 else 0 end AVAILABLE_, FAILURES_, FAILED_SINCE_
        from ${prefix}FLW_PUBSUB_OUTBOX o
    </sql>

    <insert id="insert" useGeneratedKeys="true" keyProperty="key.id" keyColumn="id_">
        <include refid="pubsub.insert"/> into ${prefix}FLW_PUBSUB_OUTBOX (CHANNEL_KEY_, CHANNEL_TENANT_ID_, TENANT_ID_,
            EVENT_KEY_, LANE_, INSTANCE_ID_, EXECUTION_ID_, BUSINESS_KEY_, ACTIVITY_ID_, ACTIVITY_NAME_, MESSAGE_, SIZE_,
            STATE_, OWNER_, CREATED_AT_, NEXT_ATTEMPT_)
        values (#{row.channel.key}, #{row.channel.tenantId}, #{row.tenant}, #{row.event}, #{row.lane,jdbcType=VARCHAR},
            #{row.task.instance,jdbcType=VARCHAR}, #{row.task.execution,jdbcType=VARCHAR},
            #{row.task.businessKey,jdbcType=VARCHAR}, #{row.task.activity,jdbcType=VARCHAR},
            #{row.task.activityName,jdbcType=VARCHAR},
            #{message,typeHandler=org.apache.ibatis.type.ByteArrayTypeHandler}, #{size}, 'PENDING', #{node},
            <include refid="pubsub.statementClock"/>, <include refid="pubsub.statementClock"/> + #{lease})
    </insert>

    <select id="rows" resultType="io.github.flowablepubsub.store.OutboxMapper$Row" flushCache="true">
        <include refid="selectRows"/> where <include refid="ofIds"/> order by ID_
    </select>

    <select id="behind" resultType="io.github.flowablepubsub.store.OutboxMapper$Row" flushCache="true">
        <include refid="selectRows"/> where LANE_ = #{row.lane} and ID_ > #{row.id} order by LANE_, ID_ limit #{limit}
    </select>

    <select id="due" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> ID_ from ${prefix}FLW_PUBSUB_OUTBOX o
        where ID_ > #{after} and <include refid="available"/> and <include refid="previous"/> is null
        order by ID_ limit #{limit}
    </select>

    <select id="firstOf" resultType="long" flushCache="true">
        select min(ID_) from ${prefix}FLW_PUBSUB_OUTBOX
        where LANE_ in <foreach collection="lanes" item="v" open="(" separator="," close=")">#{v}</foreach>
        group by LANE_
    </select>

    <select id="lastOf" resultType="long" flushCache="true">
        select max(ID_) from ${prefix}FLW_PUBSUB_OUTBOX where LANE_ = #{lane}
    </select>

    <resultMap id="message" type="io.github.flowablepubsub.store.OutboxMapper$Message">
        <constructor>
            <idArg column="ID_" javaType="_long"/>
            <arg column="MESSAGE_" javaType="_byte[]" typeHandler="org.apache.ibatis.type.ByteArrayTypeHandler"/>
        </constructor>
    </resultMap>

    <select id="messages" resultMap="message" flushCache="true">
        select ID_, MESSAGE_ from ${prefix}FLW_PUBSUB_OUTBOX where <include refid="ofIds"/>
    </select>

    <update id="claim">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_OUTBOX
        set OWNER_ = #{node}, NEXT_ATTEMPT_ = <include refid="pubsub.statementClock"/> + #{lease}
        where ID_ = #{id} and <include refid="available"/>
    </update>

    <update id="renew">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_OUTBOX set NEXT_ATTEMPT_ = <include refid="pubsub.statementClock"/> + #{lease}
        where <include refid="ofIds"/> and OWNER_ = #{node}
    </update>

    <update id="release">
        update ${prefix}FLW_PUBSUB_OUTBOX set OWNER_ = null, NEXT_ATTEMPT_ = 0
        where <include refid="ofIds"/> and OWNER_ = #{node}
    </update>

    <delete id="remove">
        <include refid="pubsub.deleteByIds"><property name="table" value="FLW_PUBSUB_OUTBOX"/></include>
    </delete>

    <update id="fail">
        update ${prefix}FLW_PUBSUB_OUTBOX set OWNER_ = null,
            <choose>
                <when test="failure.nextAttempt == null">STATE_ = 'DEAD_LETTERED', FAILED_SINCE_ = null, FAILURES_ = 0,</when>
                <otherwise>
                    STATE_ = 'FAILING', FAILED_SINCE_ = #{failure.failedSince}, FAILURES_ = #{failure.failures},
                    NEXT_ATTEMPT_ = #{failure.nextAttempt},
                </otherwise>
            </choose>
            LAST_ERROR_ = #{failure.error,typeHandler=io.github.flowablepubsub.store.TextTypeHandler}
        where ID_ = #{id} and OWNER_ = #{node}
    </update>

    <update id="retry">
        update ${prefix}FLW_PUBSUB_OUTBOX set STATE_ = 'FAILING', NEXT_ATTEMPT_ = 0
        where ID_ = #{id} and OWNER_ is null and (STATE_ = 'DEAD_LETTERED' or (STATE_ = 'FAILING' and NEXT_ATTEMPT_ > 0))
    </update>

    <select id="clock" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> <include refid="pubsub.statementClock"/>
    </select>

    <sql id="selected">
        from ${prefix}FLW_PUBSUB_OUTBOX
        <where>
            <if test="id != null">ID_ = #{id}</if>
            <if test="instances != null">and INSTANCE_ID_ in
                <foreach collection="instances" item="v" open="(" separator="," close=")">#{v}</foreach></if>
        </where>
    </sql>

    <select id="counts" resultType="io.github.flowablepubsub.store.OutboxMapper$Count" flushCache="true">
        <include refid="pubsub.select"/> CHANNEL_KEY_, STATE_, count(*) ROWS_, <include refid="pubsub.statementClock"/> - min(CREATED_AT_) AGE_
        <include refid="selected"/> group by CHANNEL_KEY_, STATE_
    </select>

    <select id="list" resultType="io.github.flowablepubsub.store.OutboxMapper$Listed" flushCache="true">
        select ID_, STATE_, CHANNEL_KEY_, TENANT_ID_, EVENT_KEY_, coalesce(INSTANCE_ID_, '') INSTANCE_,
            coalesce(EXECUTION_ID_, '') EXECUTION_, BUSINESS_KEY_, coalesce(ACTIVITY_ID_, '') ACTIVITY_, ACTIVITY_NAME_, CREATED_AT_,
            case when STATE_ = 'FAILING' and OWNER_ is null and NEXT_ATTEMPT_ > 0 then NEXT_ATTEMPT_ end NEXT_, LAST_ERROR_
        <include refid="selected"/> order by STATE_, ID_ limit #{limit}
    </select>

</mapper>
