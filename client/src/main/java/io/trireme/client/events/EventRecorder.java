package io.trireme.client.events;

import io.fabric8.kubernetes.api.model.HasMetadata;

/** A recorder of Events, which {@code kubectl describe} shows below an object. */
public interface EventRecorder {
    /** Records nothing. */
    EventRecorder NONE =
            new EventRecorder() {
                @Override
                public void normal(HasMetadata about, String reason, String message) {}

                @Override
                public void warning(HasMetadata about, String reason, String message) {}
            };

    /**
     * Records a Normal Event. Never blocks or throws: if the server is unreachable or there are too
     * many Events, they are dropped and counted.
     *
     * @param about needs apiVersion, kind, name and uid
     * @param reason one word in CamelCase, such as {@code ScalingReplicaSet}
     */
    void normal(HasMetadata about, String reason, String message);

    /** Like {@link #normal}, but records a Warning Event. */
    void warning(HasMetadata about, String reason, String message);

    /**
     * A recorder whose Events are about one part of an object. A recorder that cannot name parts
     * returns itself.
     *
     * @param fieldPath such as {@code spec.containers{web}}
     */
    default EventRecorder forField(String fieldPath) {
        return this;
    }
}
