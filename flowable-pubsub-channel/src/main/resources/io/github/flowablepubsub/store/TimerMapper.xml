<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.TimerMapper">

    <!-- The lock owner of a held timer. Stored format: never reword. -->
    <sql id="owner">'pubsub-timer-hold'</sql>

    <!-- Flowable 6.8 has no index on a subscription's instance, so the executions lead. -->
    <sql id="tokensBy">
        select e.ID_, coalesce(e.PARENT_ID_, e.SUPER_EXEC_) PARENT_, e.PROC_INST_ID_, e.PROC_DEF_ID_, e.ACT_ID_,
            coalesce(e.TENANT_ID_, '') TENANT_, s.EVENT_TYPE_, s.EVENT_NAME_, s.CONFIGURATION_
        from ${prefix}ACT_RU_EXECUTION e
        <include refid="pubsub.lookUp">
            <property name="table" value="ACT_RU_EVENT_SUBSCR"/><property name="row" value="s"/>
            <property name="on" value="s.EXECUTION_ID_ = e.ID_ and s.EVENT_TYPE_ not in ('signal', 'compensate', 'variable')"/>
        </include>
        where e.${by} = #{id}
    </sql>

    <select id="tokens" resultType="io.github.flowablepubsub.store.TimerMapper$Token" flushCache="true">
        <choose>
            <when test="reach.name() == 'CHILDREN'">
                <include refid="tokensBy"><property name="by" value="ID_"/></include>
                union all <include refid="tokensBy"><property name="by" value="PARENT_ID_"/></include>
            </when>
            <when test="reach.name() == 'INSTANCE'">
                <include refid="tokensBy"><property name="by" value="PROC_INST_ID_"/></include>
            </when>
            <otherwise><include refid="tokensBy"><property name="by" value="ROOT_PROC_INST_ID_"/></include></otherwise>
        </choose>
    </select>

    <!-- With a key, concat() leaves the planner only the index on that key. -->
    <select id="openBefore" resultType="io.github.flowablepubsub.store.TimerMapper$OpenMessage" flushCache="true">
        <include refid="pubsub.select"/> ID_, CORRELATION_KEY_ from
        <choose>
            <when test="key != null">
                ${prefix}FLW_PUBSUB_INBOX
                where CORRELATION_KEY_ = #{key} and concat(STATE_, '') = 'OPEN' and concat(CHANNEL_KEY_, '') = #{channel.key}
            </when>
            <otherwise>
                <include refid="pubsub.openByLane"><property name="row" value="r"/></include>
                where CHANNEL_KEY_ = #{channel.key} and STATE_ = 'OPEN' and <include refid="pubsub.anyOrderKey"/>
            </otherwise>
        </choose>
            and CHANNEL_TENANT_ID_ = #{channel.tenantId}
            and PUBLISHED_AT_ &lt; <include refid="pubsub.instant"><property name="parameter" value="before"/></include>
        <if test="events != null">
            and EVENT_KEY_ in <foreach collection="events" item="v" open="(" separator="," close=")">#{v}</foreach>
        </if>
        <if test="tenant != null">and TENANT_ID_ in ('', #{tenant})</if>
        limit #{limit}
    </select>

    <select id="stillOpen" resultType="long" flushCache="true">
        select ID_ from ${prefix}FLW_PUBSUB_INBOX
        where concat(STATE_, '') = 'OPEN' and ID_ in <foreach collection="rows" item="v" open="(" separator="," close=")">#{v}</foreach>
    </select>

    <select id="held" resultType="io.github.flowablepubsub.store.TimerMapper$Timer" flushCache="true">
        select ID_, EXECUTION_ID_, PROCESS_INSTANCE_ID_, DUEDATE_, LOCK_EXP_TIME_ from ${prefix}ACT_RU_JOB
        where LOCK_OWNER_ = <include refid="owner"/> and LOCK_EXP_TIME_ is not null and DUEDATE_ is not null
        <if test="instances != null">
            and PROCESS_INSTANCE_ID_ in <foreach collection="instances" item="v" open="(" separator="," close=")">#{v}</foreach>
        </if>
        order by DUEDATE_, ID_
    </select>

    <update id="hold">
        update ${prefix}ACT_RU_JOB set LOCK_OWNER_ = <include refid="owner"/>, LOCK_EXP_TIME_ = #{until}
        where ID_ = #{job} and REV_ = #{revision}
    </update>

    <update id="extend">
        update ${prefix}ACT_RU_JOB set LOCK_EXP_TIME_ = #{until} where ID_ = #{job} and LOCK_OWNER_ = <include refid="owner"/>
    </update>

    <update id="release">
        update ${prefix}ACT_RU_JOB set LOCK_OWNER_ = null, LOCK_EXP_TIME_ = null, CREATE_TIME_ = #{now}
        where ID_ = #{job} and LOCK_OWNER_ = <include refid="owner"/>
    </update>
</mapper>
