package io.trireme.deploy.life;

import io.trireme.deploy.life.data.DiskSteps;
import io.trireme.deploy.life.runtime.Hardware;
import io.trireme.deploy.life.runtime.SimulatedProcess;
import io.trireme.machine.host.Runner;
import io.trireme.machine.host.rotation.KubeconfigRenewal;
import io.trireme.machine.host.settings.SettingsRestart;
import io.trireme.machine.host.upgrade.UpgradeExtension;
import io.trireme.machine.install.MachineFiles;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A server's machine: a directory with the installed layout, a clock, and two services. */
public final class Machine implements Hardware {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final World world;
    private final String name;
    private final Path root;
    private final List<SimulatedProcess> commands = new ArrayList<>();
    private final Unit serverUnit = new Unit("server", this, this::runServer);
    private final Unit runnerUnit = new Unit("runner", this, this::runTasks);
    private Optional<ServerProcess> server = Optional.empty();
    private Duration clockOffset = Duration.ZERO;
    private String address;
    private boolean member;
    private boolean cutOff;

    /** The number of steps that keep it switched off. */
    private int outages;

    Machine(World world, String name, String address) {
        this.world = world;
        this.name = name;
        this.address = address;
        this.root = world.scheduler().directory().resolve(name);
    }

    /** The machine of the calling process. */
    public static Machine current() {
        return (Machine) SimulatedProcess.current().hardware();
    }

    public String name() {
        return name;
    }

    @Override
    public Path root() {
        return root;
    }

    public MachineFiles files() {
        return new MachineFiles(root);
    }

    public Path pkiDir() {
        return root.resolve("etc/trireme/pki");
    }

    public Path dataDir() {
        return root.resolve("var/lib/trireme/store");
    }

    public Path home() {
        return root.resolve("opt/trireme");
    }

    public String address() {
        return address;
    }

    public void setAddress(String next) {
        address = next;
    }

    public URI api() {
        return URI.create("https://" + address + ":6443");
    }

    @Override
    public Duration clockOffset() {
        return clockOffset;
    }

    public void setClockOffset(Duration next) {
        clockOffset = next;
    }

    public boolean isMember() {
        return member;
    }

    public void setMember(boolean next) {
        member = next;
    }

    public boolean isCutOff() {
        return cutOff;
    }

    public void setCutOff(boolean next) {
        cutOff = next;
    }

    @Override
    public void beforeWrite(Path file) throws IOException {
        for (World.DiskFault fault : world.diskFaults()) {
            fault.beforeWrite(this, file);
        }
    }

    @Override
    public void sync(Path file) throws IOException {
        for (World.DiskFault fault : world.diskFaults()) {
            fault.sync(this, file);
        }
    }

    @Override
    public void syncStream() throws IOException {
        world.feature(DiskSteps.class).syncSegments(this);
    }

    @Override
    public void moved(Path source, Path target) {
        world.diskFaults().forEach(fault -> fault.moved(source, target));
    }

    /** Ends a command when the machine is off. */
    void host(SimulatedProcess command) {
        commands.add(command);
        if (!isOn()) {
            command.exit("the machine is off");
        }
    }

    public Unit serverUnit() {
        return serverUnit;
    }

    public Unit runnerUnit() {
        return runnerUnit;
    }

    /** Its server, if that runs and has opened its API. */
    public Optional<ServerProcess> findServer() {
        return server.filter(ServerProcess::isOpen);
    }

    public boolean isOn() {
        return outages == 0;
    }

    /** The machine stays off until each call has had its {@link #powerOn}. */
    public void powerOff() {
        outages++;
        commands.forEach(command -> command.exit("the machine is off"));
        serverUnit.stop("the machine is off");
        runnerUnit.stop("the machine is off");
    }

    public void powerOn() {
        outages--;
        if (Files.exists(files().serverConfig())) {
            serverUnit.start();
        }
        if (Files.exists(files().runnerState().resolve("resume"))) {
            runnerUnit.start();
        }
    }

    /** Stops the server gracefully, and waits for that. */
    public void stopServer() {
        findServer()
                .ifPresent(running -> {
                    running.requestStop();
                    world.scheduler().park(STOP_TIMEOUT, () -> !running.process().isAlive());
                });
        serverUnit.stop("stopped");
    }

    private void runServer() throws IOException, InterruptedException {
        launch(
                Files.isDirectory(home().resolve("builds/server"))
                        ? home().resolve("builds/server")
                        : home());
        do {
            server = Optional.of(new ServerProcess(world, this));
        } while (server.get().run());
    }

    private void runTasks() throws IOException, InterruptedException {
        launch(home());
        Runner runner =
                Runner.ofThisMachine(_ -> {
                    throw new AssertionError("no simulated machine has an agent");
                });
        var host = runner.host();
        runner.run(
                List.of(
                        new SettingsRestart(host),
                        new KubeconfigRenewal(host),
                        new UpgradeExtension(host)));
    }

    /** The launcher's part, and the time that a JVM takes to start. */
    private void launch(Path build) throws IOException {
        var properties = SimulatedProcess.current().properties();
        properties.put("trireme.home", home().toString());
        properties.put("java.home", build.toRealPath().resolve("runtime").toString());
        properties.put("java.class.path", build.resolve("lib").toString());
        world.scheduler().sleep(Duration.ofMillis(world.scheduler().random().nextInt(50, 400)));
    }

    @Override
    public String toString() {
        return name;
    }
}
