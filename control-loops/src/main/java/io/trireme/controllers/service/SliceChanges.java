package io.trireme.controllers.service;

import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSliceBuilder;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * What has to be written so that the slices of an owner hold what they shall.
 *
 * @param create slices without a name, which the server completes
 */
public record SliceChanges(
        List<EndpointSlice> create, List<EndpointSlice> update, List<EndpointSlice> delete) {

    public SliceChanges {
        create = List.copyOf(create);
        update = List.copyOf(update);
        delete = List.copyOf(delete);
    }

    /**
     * The way from what is stored to what is wanted, with few writes: a slice that is no longer
     * needed becomes a new one rather than being deleted.
     *
     * @param unused stored slices of which no content is made
     */
    public static SliceChanges of(
            SliceTemplate template, List<SliceContent> wanted, List<EndpointSlice> unused) {
        List<EndpointSlice> create = new ArrayList<>();
        List<EndpointSlice> update = new ArrayList<>();
        List<EndpointSlice> delete = new ArrayList<>(unused);
        for (SliceContent content : wanted) {
            SliceContent placed =
                    content.before().isPresent() ? content : reuse(template, content, delete);
            if (placed.before().isEmpty()) {
                create.add(template.fill(placed));
            } else if (!placed.isStored() || !template.describes(placed.before().get())) {
                update.add(template.fill(placed));
            }
        }
        return new SliceChanges(create, update, delete);
    }

    private static SliceContent reuse(
            SliceTemplate template, SliceContent content, List<EndpointSlice> unused) {
        for (Iterator<EndpointSlice> slices = unused.iterator(); slices.hasNext(); ) {
            EndpointSlice slice = slices.next();
            if (content.family().equals(slice.getAddressType()) && template.owns(slice)) {
                slices.remove();
                return content.withBefore(slice);
            }
        }
        return content;
    }

    public boolean isEmpty() {
        return create.isEmpty() && update.isEmpty() && delete.isEmpty();
    }

    /** The same for an owner that is being deleted: what is new would outlive it. */
    public SliceChanges withoutNew() {
        return new SliceChanges(List.of(), update, delete);
    }

    /** The same with each slice saying when the change happened that it follows. */
    public SliceChanges triggeredAt(Optional<Instant> time) {
        return new SliceChanges(annotated(create, time), annotated(update, time), delete);
    }

    private static List<EndpointSlice> annotated(
            List<EndpointSlice> slices, Optional<Instant> time) {
        return slices.stream()
                .map(slice ->
                        new EndpointSliceBuilder(slice)
                                .editMetadata()
                                .withAnnotations(
                                        TriggerTime.annotate(
                                                slice.getMetadata().getAnnotations(), time))
                                .endMetadata()
                                .build())
                .toList();
    }
}
