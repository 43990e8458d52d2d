package io.trireme.machine.host.upgrade;

import io.trireme.common.io.Durable;
import io.trireme.machine.install.Service;
import io.trireme.operations.upgrade.PackageFormat;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The build that a machine is trying. It is stored as JSON, and later releases must read it.
 *
 * @param switched the services that may run another build than the installed one
 * @param armed whether the machine goes back by itself
 * @param wentBack why it has done so; empty if it has not
 */
record Trial(
        String operation,
        String sha256,
        PackageFormat format,
        long rollbackSeconds,
        List<Service> switched,
        boolean armed,
        String wentBack) {

    static Optional<Trial> find(Path file) throws IOException {
        return Files.exists(file)
                ? Optional.of(JsonMapper.shared().readValue(Files.readAllBytes(file), Trial.class))
                : Optional.empty();
    }

    void save(Path file) throws IOException {
        Durable.write(file, JsonMapper.shared().writeValueAsBytes(this));
    }

    Trial with(Service service) {
        return withSwitched(
                Stream.concat(switched.stream(), Stream.of(service)).distinct().toList());
    }

    Trial without(Service service) {
        return withSwitched(switched.stream().filter(one -> one != service).toList());
    }

    Trial withSwitched(List<Service> services) {
        return new Trial(operation, sha256, format, rollbackSeconds, services, armed, wentBack);
    }

    Trial withArmed(boolean next) {
        return new Trial(operation, sha256, format, rollbackSeconds, switched, next, wentBack);
    }

    Trial goingBack(String reason) {
        return new Trial(operation, sha256, format, rollbackSeconds, switched, armed, reason);
    }
}
