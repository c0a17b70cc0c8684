<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.DefinitionMapper">

    <sql id="columns">
        ID_, KEY_, coalesce(TENANT_ID_, '') TENANT_, VERSION_, coalesce(DEPLOYMENT_ID_, '') DEPLOYMENT_,
        coalesce(RESOURCE_NAME_, KEY_) RESOURCE_,
        <choose>
            <when test="kind.name() == 'CHANNEL'">coalesce(TYPE_, '') DIRECTION_, coalesce(IMPLEMENTATION_, '') CHANNEL_TYPE_</when>
            <otherwise>'' DIRECTION_, '' CHANNEL_TYPE_</otherwise>
        </choose>
    </sql>

    <!-- Without a join or a correlated subquery, no plan can read the table more than once. -->
    <select id="latest" resultType="io.github.flowablepubsub.store.StoredDefinition" flushCache="true">
        select ID_, KEY_, TENANT_, VERSION_, DEPLOYMENT_, RESOURCE_, DIRECTION_, CHANNEL_TYPE_
        from (
            select <include refid="columns"/>, <if test="kind.name() == 'CHANNEL'">CREATE_TIME_,</if>
                row_number() over (partition by KEY_, coalesce(TENANT_ID_, '') order by VERSION_ desc, ID_) PLACE_
            from ${prefix}${kind.table}
            <if test="key != null">where KEY_ = #{key}</if>
        ) ranked
        where PLACE_ = 1
        order by <if test="kind.name() == 'CHANNEL'">CREATE_TIME_,</if> KEY_, TENANT_
    </select>

    <!-- Walks Flowable's unique index on key, version and tenant backwards, and so reads no older version. -->
    <select id="latestOfTenant" resultType="io.github.flowablepubsub.store.StoredDefinition" flushCache="true">
        select <include refid="columns"/>
        from ${prefix}${kind.table}
        where KEY_ = #{key} and (TENANT_ID_ = #{tenant} <if test="tenant == ''">or TENANT_ID_ is null</if>)
        order by VERSION_ desc limit 1
    </select>

    <select id="find" resultType="io.github.flowablepubsub.store.StoredDefinition" flushCache="true">
        select <include refid="columns"/> from ${prefix}${kind.table} where ID_ = #{id}
    </select>

    <select id="inDeployment" resultType="io.github.flowablepubsub.store.StoredDefinition" flushCache="true">
        select <include refid="columns"/> from ${prefix}${kind.table} where DEPLOYMENT_ID_ = #{deployment}
    </select>
</mapper>
