package io.trireme.deploy.life.data;

import com.google.common.collect.Sets;

import io.trireme.chaos.life.check.Observation;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.Workload;
import io.trireme.deploy.life.World;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What the other servers and the bucket know when a majority is reverted. Nothing can report the
 * loss of a write that neither has.
 *
 * @param onlyReverted the keys that are in the files of reverted servers alone
 * @param uploaded the last revision in the bucket
 */
record Witnesses(Set<String> onlyReverted, long uploaded) {
    private static final Pattern KEY = Pattern.compile("/registry/core/\\w+/life/w\\d+");

    static Witnesses before(World world, List<Machine> reverted) throws IOException {
        List<Machine> others =
                world.members().stream().filter(one -> !reverted.contains(one)).toList();
        long uploaded = world.feature(Bucket.class).lastRevision();
        return new Witnesses(Sets.difference(keysOn(reverted), keysOn(others)), uploaded);
    }

    private static Set<String> keysOn(List<Machine> machines) throws IOException {
        var keys = new HashSet<String>();
        for (Machine machine : machines) {
            for (Path file : DiskSteps.files(machine.root()).toList()) {
                KEY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .results()
                        .map(MatchResult::group)
                        .forEach(keys::add);
            }
        }
        return keys;
    }

    /** Call it when no write is in flight. */
    void observe(World world) {
        for (String key : world.feature(Workload.class).keysAfter(uploaded)) {
            if (onlyReverted.contains(key)) {
                world.scheduler().trace("only reverted servers knew " + key);
                world.observe(new Observation.Unwitnessed(key));
            }
        }
    }
}
