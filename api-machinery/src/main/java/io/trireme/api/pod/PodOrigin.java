package io.trireme.api.pod;

import io.fabric8.kubernetes.api.model.Pod;

import java.util.regex.Pattern;

/** The marks of static pods, which come from files, and of their mirror pods in the API. */
public final class PodOrigin {
    /** The annotation of a mirror pod. Its value is the static pod's uid. */
    public static final String MIRROR = "kubernetes.io/config.mirror";

    private static final Pattern STATIC_UID = Pattern.compile("[0-9a-f]{32}");

    private PodOrigin() {}

    /** A static pod's uid is a hash without dashes, which no API object has and no user can set. */
    public static boolean isStatic(String uid) {
        return STATIC_UID.matcher(uid).matches();
    }

    public static boolean isStatic(Pod pod) {
        return isStatic(pod.getMetadata().getUid());
    }

    public static boolean isMirror(Pod pod) {
        return pod.getMetadata().getAnnotations().containsKey(MIRROR);
    }

    /** The uid under which an API object's pod runs on the node. */
    public static String nodeUid(Pod pod) {
        return pod.getMetadata().getAnnotations().getOrDefault(MIRROR, pod.getMetadata().getUid());
    }
}
