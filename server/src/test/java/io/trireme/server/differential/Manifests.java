package io.trireme.server.differential;

import java.util.random.RandomGenerator;

/** Random objects and edits for one sequence, in the notation of {@link Sandbox}. */
final class Manifests {
    private final RandomGenerator random;
    private final Kind subject;

    Manifests(RandomGenerator random, Kind subject) {
        this.random = random;
        this.subject = subject;
    }

    String workload() {
        String common = "'selector':{'matchLabels':{'app':'w'}},'minReadySeconds':3600,";
        String history = ",'revisionHistoryLimit':" + pick("0", "1", "10");
        String replicas = "'replicas':" + random.nextInt(1, 5);
        String spec =
                switch (subject) {
                    case DEPLOYMENT -> common + replicas + history + "," + deploymentStrategy();
                    case DAEMON_SET -> common + daemonStrategy() + history;
                    case STATEFUL_SET -> common + replicas + history + "," + statefulSet();
                    case JOB -> job();
                    default -> common + replicas;
                };
        String version = pick("good-1", "good-1", "tolerant-1");
        return "{'metadata':{'name':'w'},'spec':{%s,%s}}".formatted(spec, template(version));
    }

    /** An edit of the workload's spec that leaves the template alone. */
    String edit() {
        String replicas = "'replicas':" + random.nextInt(6);
        String flag = pick("true", "false");
        return switch (subject) {
            case DEPLOYMENT -> pick(replicas, replicas, deploymentStrategy(), "'paused':" + flag);
            case DAEMON_SET -> daemonStrategy();
            case STATEFUL_SET ->
                    pick(
                            replicas,
                            replicas,
                            replicas,
                            statefulStrategy(),
                            retention(),
                            "'ordinals':{'start':" + pick("0", "1", "2") + "}");
            case JOB ->
                    pick(
                            "'parallelism':" + random.nextInt(4),
                            "'suspend':" + flag,
                            "'parallelism':%1$d,'completions':%1$d"
                                    .formatted(random.nextInt(1, 5)));
            default -> replicas;
        };
    }

    /** The pods of a broken version never become ready, and those of a slow one not available. */
    String version() {
        return pick("good-1", "good-2", "tolerant-1", "broken-1", "broken-2", "broken-3", "slow-1");
    }

    String template(String version) {
        String tolerations =
                version.startsWith("tolerant")
                        ? "{'key':'test','operator':'Exists'}"
                        : """
                        {'key':'node.kubernetes.io/not-ready',%1$s},\
                        {'key':'node.kubernetes.io/unreachable',%1$s}\
                        """
                                .formatted(
                                        "'operator':'Exists','effect':'NoExecute','tolerationSeconds':0");
        return """
        'template':{'metadata':{'labels':{'app':'w','version':'%s'}},'spec':{\
        'nodeSelector':{'pool':'$'},'restartPolicy':'%s','tolerations':[%s],\
        'containers':[{'name':'main','image':'app','ports':[{'name':'http','containerPort':%d}]}]}}\
        """
                .formatted(
                        version,
                        subject == Kind.JOB ? "Never" : "Always",
                        tolerations,
                        version.endsWith("1") ? 8080 : 9090);
    }

    private String deploymentStrategy() {
        return "'strategy':"
                + (random.nextInt(5) == 0
                        ? "{'type':'Recreate','rollingUpdate':null}"
                        : pick(
                                rolling("'25%'", "'25%'"),
                                rolling("1", "0"),
                                rolling("0", "1"),
                                rolling("1", "1"),
                                rolling("2", "'50%'"),
                                rolling("0", "'10%'")));
    }

    private String daemonStrategy() {
        return "'updateStrategy':"
                + pick(
                        rolling("0", "1"),
                        rolling("0", "1"),
                        rolling("0", "'50%'"),
                        rolling("1", "0"),
                        rolling("'50%'", "0"),
                        "{'type':'OnDelete'}");
    }

    private static String rolling(String surge, String unavailable) {
        return "{'type':'RollingUpdate','rollingUpdate':{'maxSurge':%s,'maxUnavailable':%s}}"
                .formatted(surge, unavailable);
    }

    private String statefulSet() {
        String claims =
                """
                ,'volumeClaimTemplates':[{'metadata':{'name':'data'},'spec':{\
                'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'1Gi'}}}}]\
                """;
        return "'serviceName':'w','podManagementPolicy':'%s',%s,%s%s"
                .formatted(
                        pick("OrderedReady", "Parallel"),
                        statefulStrategy(),
                        retention(),
                        pick("", claims));
    }

    private String statefulStrategy() {
        return "'updateStrategy':"
                + (random.nextInt(6) == 0
                        ? "{'type':'OnDelete','rollingUpdate':null}"
                        : "{'type':'RollingUpdate','rollingUpdate':{'partition':%s}}"
                                .formatted(pick("0", "0", "0", "1", "2")));
    }

    private String retention() {
        return "'persistentVolumeClaimRetentionPolicy':{'whenDeleted':'%s','whenScaled':'%s'}"
                .formatted(pick("Retain", "Delete"), pick("Retain", "Delete"));
    }

    private String job() {
        String completions = ",'completions':" + random.nextInt(2, 6);
        String indexed = completions + ",'completionMode':'Indexed'";
        String failurePolicy =
                """
                ,'podFailurePolicy':{'rules':[\
                {'action':'%s','onExitCodes':{'operator':'In','values':[42]}},\
                {'action':'Ignore','onPodConditions':[{'type':'DisruptionTarget'}]}]}\
                """
                        .formatted(pick("FailJob", "Ignore", "Count"));
        return "'parallelism':%d,'backoffLimit':%s".formatted(random.nextInt(1, 4), pick("1", "6"))
                + pick(
                        "",
                        completions,
                        completions,
                        indexed,
                        indexed + ",'backoffLimitPerIndex':" + pick("0", "1,'maxFailedIndexes':1"),
                        indexed + ",'successPolicy':{'rules':[{'succeededCount':2}]}")
                + pick("", ",'podReplacementPolicy':'Failed'", failurePolicy);
    }

    String service() {
        return """
        {'metadata':{'name':'w'},'spec':{'clusterIP':'None','selector':{'app':'w'},\
        'ports':[{'port':80,'targetPort':%s}]}}\
        """
                .formatted(pick("8080", "'http'", "'missing'"));
    }

    String budget() {
        return """
        {'metadata':{'name':'w'},'spec':{'selector':{'matchLabels':{'app':'w'}},'%s':%s,\
        'unhealthyPodEvictionPolicy':'%s'}}\
        """
                .formatted(
                        pick("minAvailable", "maxUnavailable"),
                        pick("1", "2", "'50%'"),
                        pick("IfHealthyBudget", "AlwaysAllow"));
    }

    /** Volumes differ in size, so the best one for a claim is determined. */
    String volume(String name, String claim) {
        return """
        {'metadata':{'name':'%s'},'spec':{'storageClassName':'$','capacity':{'storage':'1%sGi'},\
        'accessModes':[%s],'csi':{'driver':'test','volumeHandle':'%1$s'}%s}}\
        """
                .formatted(
                        name,
                        name.substring(2),
                        pick("'ReadWriteOnce'", "'ReadWriteOnce','ReadWriteMany'"),
                        pick(
                                "",
                                "",
                                ",'persistentVolumeReclaimPolicy':'Delete'",
                                ",'volumeMode':'Block'",
                                ",'claimRef':{'namespace':'$','name':'" + claim + "'}"));
    }

    String claim(String name, String volume) {
        return """
        {'metadata':{'name':'%s'},'spec':{'storageClassName':'$','accessModes':['%s'],\
        'resources':{'requests':{'storage':'%sGi'}}%s}}\
        """
                .formatted(
                        name,
                        pick("ReadWriteOnce", "ReadWriteOnce", "ReadWriteMany"),
                        pick("1", "1", "12"),
                        pick("", "", "", ",'volumeName':'" + volume + "'"));
    }

    String podWithClaim(String claim) {
        return """
        {'metadata':{'name':'user'},'spec':{'containers':[{'name':'main','image':'app'}],\
        'volumes':[{'name':'data','persistentVolumeClaim':{'claimName':'%s'}}]}}\
        """
                .formatted(claim);
    }

    private String pick(String... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
