<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.ProgressMapper">

    <sql id="instances"><foreach collection="instances" item="v" open="(" separator="," close=")">#{v}</foreach></sql>

    <select id="definitions" resultType="io.github.flowablepubsub.store.ProgressMapper$DefinitionRow" flushCache="true">
        select ID_, KEY_, coalesce(nullif(NAME_, ''), KEY_) LABEL_, coalesce(TENANT_ID_, '') TENANT_, false IS_CASE_
        from ${prefix}ACT_RE_PROCDEF
        where ID_ in <foreach collection="definitions" item="v" open="(" separator="," close=")">#{v}</foreach>
        <if test="cases">
            union all select ID_, KEY_, coalesce(nullif(NAME_, ''), KEY_), coalesce(TENANT_ID_, ''), true from ${prefix}ACT_CMMN_CASEDEF
            where ID_ in <foreach collection="definitions" item="v" open="(" separator="," close=")">#{v}</foreach>
        </if>
    </select>

    <!-- Sorting by an expression keeps the planner from walking the index on START_TIME_ in search of one instance. -->
    <sql id="latestFirst">order by coalesce(START_TIME_, END_TIME_) desc, TRANSACTION_ORDER_ desc limit #{limit}</sql>

    <select id="sendRuns" resultType="io.github.flowablepubsub.store.ProgressMapper$SendRun" flushCache="true">
        select PROC_DEF_ID_, ACT_ID_, EXECUTION_ID_, START_TIME_, END_TIME_, ASSIGNEE_,
            case when DELETE_REASON_ is null and exists (
                select 1 from ${prefix}${table} f
                where f.PROC_INST_ID_ = #{instance} and f.EXECUTION_ID_ = a.EXECUTION_ID_ and f.ACT_TYPE_ = 'sequenceFlow'
                    and coalesce(f.START_TIME_, f.END_TIME_) >= a.END_TIME_) then END_TIME_ end COMPLETED_
        from ${prefix}${table} a where PROC_INST_ID_ = #{instance} and ACT_TYPE_ = 'sendEventServiceTask'
        <include refid="latestFirst"/>
    </select>

    <select id="runs" resultType="io.github.flowablepubsub.store.ProgressMapper$Run" flushCache="true">
        select ID_, ACT_ID_, EXECUTION_ID_, START_TIME_, END_TIME_, DELETE_REASON_ is not null CANCELLED_,
            coalesce(TRANSACTION_ORDER_, 0) = 1 FIRST_
        from ${prefix}${table} where PROC_INST_ID_ = #{instance}
        <include refid="latestFirst"/>
    </select>

    <select id="steps" resultType="io.github.flowablepubsub.store.ProgressMapper$StepRow" flushCache="true">
        select ACT_ID_, INTERRUPTED_, count(END_TIME_) RUNS_, min(END_TIME_) FIRST_, max(END_TIME_) LAST_ from (
            select ACT_ID_, END_TIME_, TRANSACTION_ORDER_, (DELETE_REASON_ is not null
                <if test="sequential.size() > 0">
                    and not (DELETE_REASON_ = 'MI_END'
                        and ACT_ID_ in <foreach collection="sequential" item="v" open="(" separator="," close=")">#{v}</foreach>)
                </if>
                <if test="interrupted.size() > 0">
                    or ID_ in <foreach collection="interrupted" item="v" open="(" separator="," close=")">#{v}</foreach>
                </if>) INTERRUPTED_
            from ${prefix}${table}
            where PROC_INST_ID_ = #{instance} and ACT_TYPE_ in ('serviceTask', 'scriptTask', 'externalWorkerServiceTask',
                'httpServiceTask', 'formAwareServiceTask', 'sendTask', 'businessRuleTask')) r
        group by ACT_ID_, INTERRUPTED_ having count(END_TIME_) > 0
        order by max(END_TIME_), max(TRANSACTION_ORDER_)
    </select>

    <sql id="ids"><foreach collection="ids" item="v" open="(" separator="," close=")">#{v}</foreach></sql>

    <sql id="executionRow">e.ID_, coalesce(e.PARENT_ID_, e.SUPER_EXEC_) PARENT_</sql>

    <select id="waitingExecutions" resultType="io.github.flowablepubsub.store.ProgressMapper$ExecutionRow" flushCache="true">
        select <include refid="executionRow"/>, w.ID_ WAIT_ from (
            select ID_, EXECUTION_ID_ from ${prefix}ACT_RU_EVENT_SUBSCR where ID_ in <include refid="ids"/>
            union all select ID_, EXECUTION_ID_ from ${prefix}ACT_RU_ACTINST where ID_ in <include refid="ids"/>) w
        join ${prefix}ACT_RU_EXECUTION e on e.ID_ = w.EXECUTION_ID_
    </select>

    <select id="executionsById" resultType="io.github.flowablepubsub.store.ProgressMapper$ExecutionRow" flushCache="true">
        select <include refid="executionRow"/>, null WAIT_ from ${prefix}ACT_RU_EXECUTION e where e.ID_ in <include refid="ids"/>
    </select>

    <sql id="timerTable">
        select e.PARENT_ID_, e.PROC_DEF_ID_, e.ACT_ID_, coalesce(j.DUEDATE_, j.CREATE_TIME_) DUE_
        from ${prefix}ACT_RU_EXECUTION e join ${prefix}${jobs} j on j.EXECUTION_ID_ = e.ID_
        where e.PARENT_ID_ in <include refid="ids"/> and e.ACT_ID_ is not null and j.HANDLER_TYPE_ = 'trigger-timer'
    </sql>

    <!-- A due timer waits in ACT_RU_JOB until an executor runs it. -->
    <select id="timersBelow" resultType="io.github.flowablepubsub.store.ProgressMapper$TimerRow" flushCache="true">
        <include refid="timerTable"><property name="jobs" value="ACT_RU_TIMER_JOB"/></include>
        union all <include refid="timerTable"><property name="jobs" value="ACT_RU_JOB"/></include>
        union all <include refid="timerTable"><property name="jobs" value="ACT_RU_SUSPENDED_JOB"/></include>
        order by 4, 3
    </select>

    <select id="newestOfEachKind" resultType="io.github.flowablepubsub.inbox.InboxMessage" flushCache="true">
        <include refid="pubsub.select"/> <include refid="io.github.flowablepubsub.store.OperatorMapper.inboxMessage"/>
        join (select max(ID_) NEWEST_ from ${prefix}FLW_PUBSUB_INBOX
            where CORRELATION_KEY_ in <foreach collection="keys" item="v" open="(" separator="," close=")">#{v}</foreach>
            group by CORRELATION_KEY_, EVENT_KEY_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, TENANT_ID_, STATE_) n on i.ID_ = n.NEWEST_
        order by i.ID_ + 0 desc
    </select>

    <select id="historicVariables" resultType="io.github.flowablepubsub.store.InstanceMapper$VariableText" flushCache="true">
        select PROC_INST_ID_, coalesce(EXECUTION_ID_, '') SCOPE_, NAME_, TEXT_ from ${prefix}ACT_HI_VARINST
        where PROC_INST_ID_ = #{instance} and TEXT_ is not null
            and concat(NAME_, '') in <foreach collection="names" item="v" open="(" separator="," close=")">#{v}</foreach>
        limit #{limit}
    </select>

    <!-- concat() and "+ 0" leave the planner only the index on the key. -->
    <select id="undelivered" resultType="io.github.flowablepubsub.inbox.InboxMessage" flushCache="true">
        <include refid="pubsub.select"/> <include refid="io.github.flowablepubsub.store.OperatorMapper.inboxMessage"/>
        where i.CORRELATION_KEY_ in <foreach collection="keys" item="v" open="(" separator="," close=")">#{v}</foreach>
            and concat(i.STATE_, '') != 'DONE'
        order by i.ID_ + 0 desc limit #{limit}
    </select>

    <select id="resends" resultType="io.github.flowablepubsub.store.ProgressMapper$Resend" flushCache="true">
        <include refid="pubsub.select"/> ID_, COPY_OF_ from ${prefix}FLW_PUBSUB_INBOX
        where ID_ in <foreach collection="rows" item="v" open="(" separator="," close=")">#{v}</foreach>
            and COPY_OF_ is not null
    </select>

    <sql id="keysInState">
        select CORRELATION_KEY_ from (
            select EVENT_KEY_, CORRELATION_KEY_ from ${prefix}FLW_PUBSUB_INBOX
            where STATE_ = '${state}' <include refid="io.github.flowablepubsub.store.OperatorMapper.partialIndex"/>
            order by STATE_ limit #{limit}) in_${state}
        where EVENT_KEY_ = #{event} and CORRELATION_KEY_ is not null
    </sql>

    <select id="unfinishedKeys" resultType="string" flushCache="true">
        <include refid="keysInState"><property name="state" value="OPEN"/></include>
        union <include refid="keysInState"><property name="state" value="WAITING"/></include>
        union <include refid="keysInState"><property name="state" value="PARKED"/></include>
    </select>

    <!-- The engine keeps the completed children of a multi-instance activity, as inactive executions, until all are done. -->
    <sql id="isToken">
        e.ACT_ID_ is not null and e.IS_MI_ROOT_ is not true and e.IS_EVENT_SCOPE_ is not true
            and (e.IS_ACTIVE_ is true or (select p.IS_MI_ROOT_ from ${prefix}ACT_RU_EXECUTION p
                where p.ID_ = e.PARENT_ID_ and p.ACT_ID_ = e.ACT_ID_) is not true)
    </sql>

    <select id="positions" resultType="io.github.flowablepubsub.store.ProgressMapper$PositionRow" flushCache="true">
        select e.ACT_ID_, min(coalesce(t.DUEDATE_, s.DUEDATE_)) DUE_, (
            select min(case when a.END_TIME_ is null then a.START_TIME_ end) from ${prefix}ACT_RU_ACTINST a
            where a.PROC_INST_ID_ = #{instance} and a.ACT_ID_ = e.ACT_ID_) SINCE_
        from ${prefix}ACT_RU_EXECUTION e
        left join ${prefix}ACT_RU_TIMER_JOB t on t.EXECUTION_ID_ = e.ID_ and t.HANDLER_TYPE_ = 'trigger-timer'
        left join ${prefix}ACT_RU_SUSPENDED_JOB s on s.EXECUTION_ID_ = e.ID_ and s.HANDLER_TYPE_ = 'trigger-timer'
        where e.PROC_INST_ID_ = #{instance} and <include refid="isToken"/>
        group by e.ACT_ID_ order by min(e.START_TIME_), e.ACT_ID_
    </select>

    <select id="visits" resultType="io.github.flowablepubsub.store.ProgressMapper$Visit" flushCache="true">
        select ACT_ID_, count(case when DELETE_REASON_ is null then END_TIME_ end) COMPLETED_,
            count(DELETE_REASON_) CANCELLED_, count(case when DELETE_REASON_ = 'event based gateway cancel' then 1 end) DROPPED_
        from ${prefix}${table} where PROC_INST_ID_ = #{instance}
        group by ACT_ID_ order by min(START_TIME_), min(TRANSACTION_ORDER_)
    </select>

    <select id="calls" resultType="io.github.flowablepubsub.store.ProgressMapper$CallRow" flushCache="true">
        select ACT_ID_, CALL_PROC_INST_ID_ from ${prefix}${table}
        where PROC_INST_ID_ in <include refid="instances"/> and CALL_PROC_INST_ID_ is not null
        <include refid="latestFirst"/>
    </select>

    <select id="callers" resultType="io.github.flowablepubsub.store.ProgressMapper$CallerRow" flushCache="true">
        select e.ID_, s.PROC_INST_ID_ from ${prefix}ACT_RU_EXECUTION e join ${prefix}ACT_RU_EXECUTION s on s.ID_ = e.SUPER_EXEC_
        where e.ID_ in <include refid="instances"/>
        <if test="history">
            union select ID_, SUPER_PROCESS_INSTANCE_ID_ from ${prefix}ACT_HI_PROCINST
            where ID_ in <include refid="instances"/> and SUPER_PROCESS_INSTANCE_ID_ is not null
        </if>
    </select>

    <select id="executions" resultType="io.github.flowablepubsub.store.ProgressMapper$ActivityCount" flushCache="true">
        select ACT_ID_, count(*) EXECUTIONS_ from ${prefix}ACT_RU_EXECUTION e
        where PROC_INST_ID_ = #{instance} and <include refid="isToken"/>
        group by ACT_ID_ order by min(START_TIME_), ACT_ID_
    </select>

    <sql id="jobTable">
        select ID_, '${state}' STATE_, PROCESS_INSTANCE_ID_, SCOPE_ID_, HANDLER_TYPE_, ELEMENT_ID_, ELEMENT_NAME_, CREATE_TIME_, DUEDATE_,
            EXCEPTION_MSG_, EXCEPTION_STACK_ID_
        from ${prefix}${jobs} where <include refid="${owner}"/>
    </sql>

    <!-- A failed job of an external worker stays in its table. A lock without an owner delays its next attempt. -->
    <sql id="externalWorkerJobs">
        select ID_, case when LOCK_OWNER_ is null then 'FAILING' else 'RETRYING' end, PROCESS_INSTANCE_ID_, SCOPE_ID_, HANDLER_TYPE_,
            ELEMENT_ID_, ELEMENT_NAME_, CREATE_TIME_, LOCK_EXP_TIME_, EXCEPTION_MSG_, EXCEPTION_STACK_ID_
        from ${prefix}ACT_RU_EXTERNAL_JOB where <include refid="${owner}"/>
    </sql>

    <!-- An exception without a message leaves only a stack trace. -->
    <sql id="failure">(EXCEPTION_MSG_ is not null or EXCEPTION_STACK_ID_ is not null)</sql>

    <sql id="hasFailed">and <include refid="failure"/></sql>

    <sql id="failedJobTables">
        (
            <include refid="jobTable"><property name="jobs" value="ACT_RU_DEADLETTER_JOB"/><property name="state" value="DEAD_LETTERED"/></include>
            union all <include refid="jobTable"><property name="jobs" value="ACT_RU_TIMER_JOB"/><property name="state" value="FAILING"/></include>
                <include refid="hasFailed"/>
            union all <include refid="jobTable"><property name="jobs" value="ACT_RU_JOB"/><property name="state" value="RETRYING"/></include>
                <include refid="hasFailed"/>
            union all <include refid="externalWorkerJobs"/> <include refid="hasFailed"/>
            union all <include refid="jobTable"><property name="jobs" value="ACT_RU_SUSPENDED_JOB"/><property name="state" value="SUSPENDED"/></include>
                <include refid="hasFailed"/>) j
    </sql>

    <sql id="ofInstance">PROCESS_INSTANCE_ID_ = #{instance}</sql>

    <select id="failedJobCounts" resultType="io.github.flowablepubsub.store.ProgressMapper$ActivityCount" flushCache="true">
        select ELEMENT_ID_, count(*) JOBS_ from <include refid="failedJobTables"><property name="owner" value="ofInstance"/></include>
        where ELEMENT_ID_ is not null group by ELEMENT_ID_
    </select>

    <sql id="continuationJobs">
        select EXECUTION_ID_, HANDLER_TYPE_ from ${prefix}${jobs} where <include refid="ofInstance"/>
    </sql>

    <!-- One statement, because a job moves between these tables. After a migration, its ELEMENT_ID_ can be stale. -->
    <select id="continuationJobCounts" resultType="io.github.flowablepubsub.store.ProgressMapper$ActivityCount" flushCache="true">
        select e.ACT_ID_, count(*) JOBS_ from (
            <include refid="continuationJobs"><property name="jobs" value="ACT_RU_JOB"/></include>
            union all <include refid="continuationJobs"><property name="jobs" value="ACT_RU_TIMER_JOB"/></include>
            union all <include refid="continuationJobs"><property name="jobs" value="ACT_RU_SUSPENDED_JOB"/></include>
            union all <include refid="continuationJobs"><property name="jobs" value="ACT_RU_DEADLETTER_JOB"/></include>) j
        join ${prefix}ACT_RU_EXECUTION e on e.ID_ = j.EXECUTION_ID_
        where j.HANDLER_TYPE_ = 'async-continuation' and e.ACT_ID_ is not null group by e.ACT_ID_
    </select>

    <sql id="ofProcesses">PROCESS_INSTANCE_ID_ is not null</sql>

    <sql id="ofCases">(PROCESS_INSTANCE_ID_ is null and SCOPE_TYPE_ = 'cmmn')</sql>

    <sql id="ofInstances">
        <if test="instances == null">(<include refid="ofProcesses"/> <if test="cases">or <include refid="ofCases"/></if>)</if>
        <if test="instances != null">
            (PROCESS_INSTANCE_ID_ in <include refid="instances"/> <if test="cases">or SCOPE_ID_ in <include refid="instances"/></if>)
        </if>
        <if test="job != null">and ID_ = #{job}</if>
    </sql>

    <!-- The engine leaves a dead-letter job in its table when it suspends the instance. -->
    <select id="failedJobs" resultType="io.github.flowablepubsub.store.ProgressMapper$FailedJobRow" flushCache="true">
        select j.ID_, case when e.SUSPENSION_STATE_ = 2 then 'SUSPENDED' else j.STATE_ end JOB_STATE_,
            coalesce(j.PROCESS_INSTANCE_ID_, j.SCOPE_ID_) INSTANCE_, j.ELEMENT_ID_, j.ELEMENT_NAME_, j.DUEDATE_,
            j.EXCEPTION_MSG_, j.EXCEPTION_STACK_ID_
        from <include refid="failedJobTables"><property name="owner" value="ofInstances"/></include>
        left join ${prefix}ACT_RU_EXECUTION e on e.ID_ = j.PROCESS_INSTANCE_ID_
        order by j.STATE_, j.CREATE_TIME_, j.ID_ limit #{limit}
    </select>

    <select id="stackTraces" resultType="io.github.flowablepubsub.store.ProgressMapper$StackTrace" flushCache="true">
        select ID_, BYTES_ from ${prefix}ACT_GE_BYTEARRAY
        where ID_ in <foreach collection="ids" item="v" open="(" separator="," close=")">#{v}</foreach>
    </select>

    <!--
        The definition at the top of the call chain of the process instance "e", or that of the case that has started it;
        null if it has no caller. Few have one, and a join would read all executions.
    -->
    <sql id="root">
        case when e.SUPER_EXEC_ is not null
            then (select r.PROC_DEF_ID_ from ${prefix}ACT_RU_EXECUTION r where r.ID_ = e.ROOT_PROC_INST_ID_)
        <if test="cases">
            when e.CALLBACK_ID_ is not null
            then (select p.CASE_DEF_ID_ from ${prefix}ACT_CMMN_RU_PLAN_ITEM_INST p where p.ID_ = e.CALLBACK_ID_)
        </if>
        end ROOT_
    </sql>

    <sql id="instanceOfJob">join ${prefix}ACT_RU_EXECUTION e on e.ID_ = j.PROCESS_INSTANCE_ID_</sql>
    <!-- The limit makes PostgreSQL look up each job's instance, instead of hashing all executions on disk. -->
    <sql id="instanceOfJob" databaseId="postgres">
        cross join lateral (select * from ${prefix}ACT_RU_EXECUTION where ID_ = j.PROCESS_INSTANCE_ID_ limit 1) e
    </sql>

    <!-- The jobs of the fragment "tables", each with its process or case instance. -->
    <sql id="placedJobs">
        (select j.*, e.ID_ INSTANCE_, e.PROC_DEF_ID_ DEFINITION_, e.SUSPENSION_STATE_, e.BUSINESS_KEY_, e.LOCK_TIME_,
            e.LOCK_OWNER_ INSTANCE_OWNER_, <include refid="root"/>
        from <include refid="${tables}"><property name="owner" value="ofProcesses"/></include>
        <include refid="instanceOfJob"/>
        <if test="cases">
            union all select j.*, c.ID_, c.CASE_DEF_ID_, 1, c.BUSINESS_KEY_, c.LOCK_TIME_, c.LOCK_OWNER_, coalesce(
                (select p.CASE_DEF_ID_ from ${prefix}ACT_CMMN_RU_CASE_INST p where p.ID_ = c.PARENT_ID_),
                (select x.PROC_DEF_ID_ from ${prefix}ACT_RU_EXECUTION x where x.ID_ = c.CALLBACK_ID_))
            from <include refid="${tables}"><property name="owner" value="ofCases"/></include>
            join ${prefix}ACT_CMMN_RU_CASE_INST c on c.ID_ = j.SCOPE_ID_
        </if>) f
    </sql>

    <sql id="allFailedJobs"><include refid="placedJobs"><property name="tables" value="failedJobTables"/></include></sql>

    <sql id="jobPlace">concat(DEFINITION_, '|', coalesce(ROOT_, ''), '|', coalesce(ELEMENT_ID_, ''), '|', coalesce(HANDLER_TYPE_, ''))</sql>

    <select id="failedJobPlaces" resultType="io.github.flowablepubsub.store.ProgressMapper$JobPlace" flushCache="true">
        select <include refid="jobPlace"/> PLACE_, DEFINITION_, ROOT_, ELEMENT_ID_, max(ELEMENT_NAME_) LABEL_, HANDLER_TYPE_,
            count(*) JOBS_, count(case when STATE_ = 'DEAD_LETTERED' then 1 end) DEAD_LETTERED_
        from <include refid="allFailedJobs"/>
        group by DEFINITION_, ROOT_, ELEMENT_ID_, HANDLER_TYPE_
    </select>

    <select id="failedJobsAt" resultType="io.github.flowablepubsub.store.ProgressMapper$PlacedJob" flushCache="true">
        select f.ID_, <include refid="jobPlace"/> PLACE_, STATE_, coalesce(SUSPENSION_STATE_, 1) = 2 SUSPENDED_,
            INSTANCE_, BUSINESS_KEY_, CREATE_TIME_, DUEDATE_, EXCEPTION_MSG_, EXCEPTION_STACK_ID_, b.REV_
        from <include refid="allFailedJobs"/> left join ${prefix}ACT_GE_BYTEARRAY b on b.ID_ = f.EXCEPTION_STACK_ID_
        where <include refid="jobPlace"/> in <foreach collection="places" item="v" open="(" separator="," close=")">#{v}</foreach>
        order by STATE_, CREATE_TIME_, f.ID_ limit #{limit}
    </select>

    <sql id="pendingJobTable">
        select ID_, coalesce(CORRELATION_ID_, ID_) CORRELATION_, PROCESS_INSTANCE_ID_, SCOPE_ID_, HANDLER_TYPE_, ELEMENT_ID_, ELEMENT_NAME_,
            coalesce(CREATE_TIME_, DUEDATE_) CREATED_, DUEDATE_, LOCK_EXP_TIME_, LOCK_OWNER_, ${exclusive} NEEDS_INSTANCE_
        from ${prefix}${jobs} where <include refid="${owner}"/> and not <include refid="failure"/>
        <if test="instances != null">
            and (PROCESS_INSTANCE_ID_ in <include refid="instances"/> <if test="cases">or SCOPE_ID_ in <include refid="instances"/></if>)
        </if>
    </sql>

    <!--
        Suspended, external workers' and history jobs have tables of their own. An executor moves a due timer to ACT_RU_JOB
        whether or not its instance is locked. A held timer is left out for as long as a node extends its hold.
    -->
    <sql id="pendingJobTables">
        (
            <include refid="pendingJobTable"><property name="jobs" value="ACT_RU_JOB"/><property name="exclusive" value="EXCLUSIVE_"/></include>
                and (coalesce(LOCK_OWNER_, '') != <include refid="io.github.flowablepubsub.store.TimerMapper.owner"/> or LOCK_EXP_TIME_ &lt;= #{now})
            union all <include refid="pendingJobTable"><property name="jobs" value="ACT_RU_TIMER_JOB"/><property name="exclusive" value="false"/></include>
                and DUEDATE_ &lt;= #{now}) j
    </sql>

    <sql id="allPendingJobs">
        <include refid="placedJobs"><property name="tables" value="pendingJobTables"/></include>
        where CREATED_ is not null and coalesce(SUSPENSION_STATE_, 1) != 2
    </sql>

    <select id="pendingJobPlaces" resultType="io.github.flowablepubsub.store.ProgressMapper$JobPlace" flushCache="true">
        select <include refid="jobPlace"/> PLACE_, DEFINITION_, ROOT_, ELEMENT_ID_, max(ELEMENT_NAME_) LABEL_, HANDLER_TYPE_,
            count(*) JOBS_, 0 DEAD_LETTERED_
        from <include refid="allPendingJobs"/>
        group by DEFINITION_, ROOT_, ELEMENT_ID_, HANDLER_TYPE_
    </select>

    <select id="pendingJobsAt" resultType="io.github.flowablepubsub.store.ProgressMapper$PendingJobRow" flushCache="true">
        select ID_, CORRELATION_, <include refid="jobPlace"/> PLACE_, INSTANCE_, BUSINESS_KEY_, CREATED_, DUEDATE_, LOCK_EXP_TIME_,
            LOCK_OWNER_, INSTANCE_OWNER_, case when NEEDS_INSTANCE_ is true then LOCK_TIME_ end INSTANCE_LOCK_
        from <include refid="allPendingJobs"/>
            and <include refid="jobPlace"/> in <foreach collection="places" item="v" open="(" separator="," close=")">#{v}</foreach>
        order by greatest(CREATED_, coalesce(DUEDATE_, CREATED_)), ID_ limit #{limit}
    </select>

    <sql id="suspendedInstances">
        (select e.ID_, e.PROC_DEF_ID_, e.BUSINESS_KEY_, e.START_TIME_, <include refid="root"/>
        from ${prefix}ACT_RU_EXECUTION e where e.SUSPENSION_STATE_ = 2 and e.PARENT_ID_ is null) i
    </sql>

    <sql id="suspendedGroup">concat(PROC_DEF_ID_, '|', coalesce(ROOT_, ''))</sql>

    <select id="suspendedGroups" resultType="io.github.flowablepubsub.store.ProgressMapper$SuspendedGroup" flushCache="true">
        select <include refid="suspendedGroup"/> GROUP_, PROC_DEF_ID_, ROOT_, count(*) INSTANCES_
        from <include refid="suspendedInstances"/> group by PROC_DEF_ID_, ROOT_
    </select>

    <select id="suspended" resultType="io.github.flowablepubsub.store.ProgressMapper$SuspendedRow" flushCache="true">
        select ID_, PROC_DEF_ID_, BUSINESS_KEY_ from <include refid="suspendedInstances"/>
        where <include refid="suspendedGroup"/> in <foreach collection="groups" item="v" open="(" separator="," close=")">#{v}</foreach>
        order by START_TIME_, ID_ limit #{limit}
    </select>

    <!-- The completed instances of a multi-instance sub-process, and the copies for compensation, are inactive. -->
    <sql id="isRunningSubProcess">
        s.PARENT_ID_ is not null and s.IS_SCOPE_ is true and s.IS_ACTIVE_ is true and s.IS_MI_ROOT_ is not true
    </sql>

    <select id="subProcessesAndInactivePlaces" resultType="io.github.flowablepubsub.store.ProgressMapper$ModelPlace" flushCache="true">
        select distinct s.PROC_DEF_ID_, s.ACT_ID_ from ${prefix}ACT_RU_EXECUTION s
        where (<include refid="isRunningSubProcess"/> or s.IS_ACTIVE_ is false and s.IS_SCOPE_ is not true) and s.ACT_ID_ is not null
        <if test="instances != null">and s.PROC_INST_ID_ in <include refid="instances"/></if>
    </select>

    <!--
        A job may yet start an asynchronous sub-process, or complete a call activity that has flowable:completeAsync.
        A token that has passed a gateway with flowable:asyncLeave stays inactive until its job runs.
    -->
    <sql id="scopeHasNoJob">
        and not exists (select 1 from ${prefix}${jobs} j where j.EXECUTION_ID_ = coalesce(s.SUPER_EXEC_, s.ID_))
        and not exists (
            select 1 from ${prefix}ACT_RU_EXECUTION c join ${prefix}${jobs} j on j.EXECUTION_ID_ = c.ID_
            where <include refid="isInactiveToken"/>)
    </sql>

    <sql id="isInactiveToken">c.PARENT_ID_ = s.ID_ and c.IS_ACTIVE_ is false and c.IS_EVENT_SCOPE_ is not true</sql>

    <sql id="longList"><foreach collection="${list}" item="v" open="(" separator="," close=")">#{v}</foreach></sql>

    <!-- A generic plan would search a plain list of parameters from its start for each row. A subquery is hashed. -->
    <sql id="longList" databaseId="postgres">(values <foreach collection="${list}" item="v" separator=",">(#{v})</foreach>)</sql>

    <sql id="rootOfScope">(select <include refid="root"/> from ${prefix}ACT_RU_EXECUTION e where e.ID_ = s.PROC_INST_ID_)</sql>

    <!--
        One statement, so that it misses no token or job that is moving. An event scope listens, and is no token. The inner
        limit makes the database drop the scopes that have a token first, instead of looking for the jobs of all.
    -->
    <select id="strandedScopes" resultType="io.github.flowablepubsub.store.ProgressMapper$StrandedScope" flushCache="true">
        select s.ID_, s.PROC_INST_ID_, s.PROC_DEF_ID_, <include refid="rootOfScope"/> ROOT_,
            (select min(c.ACT_ID_) from ${prefix}ACT_RU_EXECUTION c where <include refid="isInactiveToken"/>) JOIN_,
            (select e.BUSINESS_KEY_ from ${prefix}ACT_RU_EXECUTION e where e.ID_ = s.PROC_INST_ID_) BUSINESS_KEY_
        from (
            select s.ID_, s.PARENT_ID_, s.SUPER_EXEC_, s.PROC_INST_ID_, s.PROC_DEF_ID_, s.ACT_ID_, s.START_TIME_
            from ${prefix}ACT_RU_EXECUTION s
            where (s.PARENT_ID_ is null or <include refid="isRunningSubProcess"/>) and coalesce(s.SUSPENSION_STATE_, 1) != 2
                <if test="instances != null">and s.PROC_INST_ID_ in <include refid="instances"/></if>
                and not exists (
                    select 1 from ${prefix}ACT_RU_EXECUTION c where c.PARENT_ID_ = s.ID_ and c.IS_EVENT_SCOPE_ is not true
                    <if test="joins.size() > 0">
                        and (c.IS_ACTIVE_ is true or concat_ws('|', c.PROC_DEF_ID_, c.ACT_ID_)
                            not in <include refid="longList"><property name="list" value="joins"/></include>)
                    </if>
                    <if test="boundaryEvents.size() > 0">
                        and (s.PARENT_ID_ is null or concat_ws('|', s.PROC_DEF_ID_, s.ACT_ID_, c.ACT_ID_)
                            not in <include refid="longList"><property name="list" value="boundaryEvents"/></include>)
                    </if>)
            limit 2147483647) s
        where (s.PARENT_ID_ is null
            <if test="subProcesses.size() > 0">
                or concat(s.PROC_DEF_ID_, '|', s.ACT_ID_) in <include refid="longList"><property name="list" value="subProcesses"/></include>
            </if>)
            <if test="skipped.size() > 0">
                and concat(s.PROC_DEF_ID_, '|', coalesce(<include refid="rootOfScope"/>, ''))
                    not in <include refid="longList"><property name="list" value="skipped"/></include>
            </if>
            <include refid="scopeHasNoJob"><property name="jobs" value="ACT_RU_JOB"/></include>
            <include refid="scopeHasNoJob"><property name="jobs" value="ACT_RU_TIMER_JOB"/></include>
            <include refid="scopeHasNoJob"><property name="jobs" value="ACT_RU_SUSPENDED_JOB"/></include>
            <include refid="scopeHasNoJob"><property name="jobs" value="ACT_RU_DEADLETTER_JOB"/></include>
        order by s.START_TIME_ desc, s.ID_ limit #{limit}
    </select>

    <!-- A row names only its first receiver, and a start takes no lock. So either of them counts. -->
    <select id="reachedByMessages" resultType="string" flushCache="true">
        select e.ID_ from ${prefix}ACT_RU_EXECUTION e
        where e.ID_ in <include refid="instances"/> and (
            exists (
                select 1 from ${prefix}FLW_PUBSUB_LANE l
                where l.CHANNEL_KEY_ = #{locks.key} and l.CHANNEL_TENANT_ID_ = #{locks.tenantId} and l.ORDER_KEY_ = e.ROOT_PROC_INST_ID_)
            or (select 1 from ${prefix}FLW_PUBSUB_INBOX i where i.INSTANCE_ID_ = e.ID_ limit 1) is not null
            or (select 1 from ${prefix}FLW_PUBSUB_INBOX i where i.INSTANCE_ID_ = e.ROOT_PROC_INST_ID_ limit 1) is not null)
    </select>

    <select id="hasJob" resultType="boolean" flushCache="true">
        select exists (
            select 1 from ${prefix}ACT_RU_EXECUTION e join ${prefix}ACT_RU_JOB j on j.EXECUTION_ID_ = e.ID_
            where e.ROOT_PROC_INST_ID_ = #{root})
    </select>
</mapper>
