package io.trireme.deploy.life;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.check.Observation.OperationResult;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.config.report.Problem;
import io.trireme.config.report.ServerReports;
import io.trireme.config.report.StatusSource;
import io.trireme.operations.Operations;
import io.trireme.operations.upgrade.Build;
import io.trireme.operations.upgrade.MachineFacts;
import io.trireme.operations.upgrade.PackageFormat;
import io.trireme.operations.upgrade.PackageInfo;
import io.trireme.operations.upgrade.Upgrade;
import io.trireme.operations.upgrade.UpgradeClient;
import io.trireme.operations.upgrade.Upgrades;

import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code trireme upgrade apply} and its abort. Both builds run the same code. */
public record BuildChanges(World world, Rolling rolling) implements Feature {
    private static final String NEXT = "second";

    @Override
    public List<Step> steps() {
        return List.of(
                rolling.step(StepTypes.UPGRADE, BuildChanges::running, _ -> {}, _ -> upgrade()),
                rolling.step(StepTypes.UPGRADE_ABORT, BuildChanges::running, _ -> {}, this::abort));
    }

    @Override
    public void start(ServerProcess server) {
        server.sources()
                .add(
                        new StatusSource() {
                            @Override
                            public List<Problem> problems(ServerReports servers) {
                                return List.of();
                            }

                            @Override
                            public void addToReport(ObjectNode report) {
                                report.withObjectProperty("setup")
                                        .putObject("build")
                                        .put("running", running(server))
                                        .put("installed", id(server.machine().home()));
                            }
                        });
    }

    private void upgrade() throws IOException, InterruptedException {
        rolling.watch(submit(), _ -> false);
    }

    private void abort(StepContext context) throws IOException, InterruptedException {
        String id = submit();
        rolling.watch(
                id,
                status ->
                        status.progress().index()
                                >= context.planned().variant() % (status.steps() * 2 / 3));
        rolling.control(Operations.Control.ABORT);
        rolling.watch(id, _ -> false);
    }

    private String submit() throws IOException, InterruptedException {
        Path file = Files.writeString(world.scheduler().directory().resolve("package"), NEXT);
        var info =
                new PackageInfo(
                        PackageFormat.TARBALL,
                        PackageInfo.sha256(file),
                        Files.size(file),
                        Build.own(NEXT));
        var facts = new TreeMap<String, MachineFacts>();
        for (Machine machine : world.members()) {
            var client = new UpgradeClient(world.administrator().client(machine));
            client.upload(file, info, List.of());
            facts.put(machine.name(), Administrator.retry(client::facts));
        }
        return rolling.submit(Upgrade.KIND, Upgrade.of(List.of(info), 30, false).parameters(facts));
    }

    /** The id of the build that a server runs. */
    public static String running(ServerProcess server) {
        return id(Path.of(server.process().properties().get("java.home")).getParent());
    }

    private static String id(Path build) {
        try {
            return Files.readString(build.resolve("lib/build.properties")).contains(NEXT)
                    ? NEXT
                    : Installer.FIRST_BUILD;
        } catch (IOException e) {
            throw new UncheckedIOException("a build that is in use has been deleted", e);
        }
    }

    @Override
    public void repair() {
        rolling.remedy("mixed-builds", this::upgrade);
        rolling.remedy("build-not-running", this::upgrade);
    }

    @Override
    public List<OperationResult> results() throws IOException {
        Map<String, String> builds = rolling.read(BuildChanges::running);
        world.members().forEach(one -> builds.put("the installation of " + one, id(one.home())));
        return List.of(
                new OperationResult(
                        "the upgrade",
                        world.members().stream()
                                .noneMatch(one -> Upgrades.isServerOnTrial(one.home())),
                        builds));
    }
}
