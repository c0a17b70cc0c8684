<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.ResourceMapper">

    <!-- A table's OID survives a failover and pg_upgrade, but not a dump. The other databases have nothing like it. -->
    <select id="database" resultType="string" flushCache="true" databaseId="postgres">
        select current_database() || ' (table OID ' || '${prefix}FLW_PUBSUB_RESOURCE'::regclass::oid || ')'
    </select>

    <select id="database" resultType="string" flushCache="true">
        select coalesce(database(), '')
    </select>

    <select id="serverVersion" resultType="integer" flushCache="true" databaseId="postgres">
        select current_setting('server_version_num')::integer / 10000
        where has_function_privilege('pg_catalog.pg_control_system()', 'execute')
    </select>

    <select id="serverVersion" resultType="integer" flushCache="true">
        select 0 from ${prefix}FLW_PUBSUB_RESOURCE where 1 = 0
    </select>

    <select id="serverId" resultType="long" flushCache="true">
        select system_identifier from pg_catalog.pg_control_system()
    </select>

    <select id="all" resultType="io.github.flowablepubsub.store.ResourceMapper$Row" flushCache="true">
        select NAME_, EMULATOR_, EMULATOR_HOST_, DATABASE_, SERVER_ID_, SERVER_VERSION_, PROJECT_, SERVED_, RETENTION_
        from ${prefix}FLW_PUBSUB_RESOURCE
    </select>

    <insert id="add">
        insert into ${prefix}FLW_PUBSUB_RESOURCE
            (NAME_, EMULATOR_, EMULATOR_HOST_, DATABASE_, SERVER_ID_, SERVER_VERSION_, PROJECT_, SERVED_, RETENTION_)
        values (#{name}, #{emulator}, #{emulatorHost, jdbcType=VARCHAR}, #{database}, #{serverId, jdbcType=BIGINT},
            #{serverVersion, jdbcType=INTEGER}, #{project, jdbcType=VARCHAR}, #{served}, #{retention})
    </insert>

    <update id="claim">
        update ${prefix}FLW_PUBSUB_RESOURCE
        set EMULATOR_HOST_ = #{emulatorHost, jdbcType=VARCHAR}, DATABASE_ = #{database},
            SERVER_ID_ = #{serverId, jdbcType=BIGINT}, SERVER_VERSION_ = #{serverVersion, jdbcType=INTEGER},
            PROJECT_ = case when PROJECT_ is not null then #{project, jdbcType=VARCHAR} end
        where NAME_ = #{name} and EMULATOR_ = #{emulator}
    </update>

    <update id="setServed">
        update ${prefix}FLW_PUBSUB_RESOURCE set SERVED_ = true where NAME_ = #{name} and EMULATOR_ = #{emulator}
    </update>

    <update id="setRetention">
        update ${prefix}FLW_PUBSUB_RESOURCE set RETENTION_ = #{retention} where NAME_ = #{name} and EMULATOR_ = #{emulator}
    </update>
</mapper>
