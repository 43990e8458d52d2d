package io.trireme.client.events;

import io.fabric8.kubernetes.api.model.HasMetadata;

/** Notes for people, as {@code kubectl describe} shows them under an object. */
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
     * Records something that went well. Never blocks and never fails: when the server is away or
     * there are too many, events are dropped and counted.
     *
     * @param about needs apiVersion, kind, name and uid
     * @param reason one word in CamelCase, such as {@code ScalingReplicaSet}
     */
    void normal(HasMetadata about, String reason, String message);

    /** {@link #normal}, for something that needs attention. */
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
