package io.trireme.protection.timeline;

import io.trireme.api.status.ApiStatus;
import io.trireme.api.status.ApiStatusException;
import io.trireme.api.timeline.Position;
import io.trireme.api.timeline.Relation;
import io.trireme.api.timeline.TimelineReport;
import io.trireme.apiserver.ApiHandler;
import io.trireme.apiserver.ApiReply;
import io.trireme.config.feature.Feature;

import java.util.Optional;

/** {@code GET /trireme/v1/timeline}, which needs no quorum. RBAC has authorized the request. */
public record TimelineRoute(Timeline timeline) implements Feature {
    /** A handler of this route that passes all other paths on. */
    @Override
    public ApiHandler before(ApiHandler others) {
        return (request, info, user) -> {
            if (!request.path().equals(TimelineReport.PATH)) {
                return others.handle(request, info, user);
            }
            if (!request.method().equals("GET")) {
                throw new ApiStatusException(ApiStatus.methodNotAllowed());
            }
            return ApiReply.json(report(request.query().text(TimelineReport.PARAMETER)).toJson());
        };
    }

    TimelineReport report(String asked) {
        // Compare first, so that a member that continues the position reports no earlier one.
        Optional<Relation> relation =
                asked.isEmpty() ? Optional.empty() : Optional.of(compare(asked));
        return new TimelineReport(
                timeline.clusterId(), timeline.ancestors(), timeline.position(), relation);
    }

    private Relation compare(String asked) {
        try {
            return timeline.compare(
                    Position.parse(asked).orElseThrow(IllegalArgumentException::new));
        } catch (IllegalArgumentException _) {
            throw new ApiStatusException(
                    ApiStatus.badRequest("position must be a value that this route has returned"));
        }
    }
}
