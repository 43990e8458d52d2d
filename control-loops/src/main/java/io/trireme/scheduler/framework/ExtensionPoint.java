package io.trireme.scheduler.framework;

/** The extension points at which a profile enables plugins. */
public enum ExtensionPoint {
    PRE_ENQUEUE("PreEnqueue", Plugin.PreEnqueue.class),
    QUEUE_SORT("QueueSort", Plugin.QueueSort.class),
    PRE_FILTER("PreFilter", Plugin.PreFilter.class),
    FILTER("Filter", Plugin.Filter.class),
    POST_FILTER("PostFilter", Plugin.PostFilter.class),
    PRE_SCORE("PreScore", Plugin.PreScore.class),
    SCORE("Score", Plugin.Score.class),
    RESERVE("Reserve", Plugin.Reserve.class),
    PERMIT("Permit", Plugin.Permit.class),
    PRE_BIND("PreBind", Plugin.PreBind.class),
    BIND("Bind", Plugin.Bind.class),
    POST_BIND("PostBind", Plugin.PostBind.class);

    private final String label;
    private final Class<? extends Plugin> type;

    ExtensionPoint(String label, Class<? extends Plugin> type) {
        this.label = label;
        this.type = type;
    }

    /** The name in Kubernetes' metrics and messages. */
    public String label() {
        return label;
    }

    public boolean isImplementedBy(Class<? extends Plugin> plugin) {
        return type.isAssignableFrom(plugin);
    }
}
