package io.trireme.deploy.life.data;

import io.trireme.chaos.life.Step;
import io.trireme.chaos.life.StepContext;
import io.trireme.chaos.life.plan.StepTypes;
import io.trireme.deploy.life.Feature;
import io.trireme.deploy.life.Machine;
import io.trireme.deploy.life.ServerProcess;
import io.trireme.deploy.life.SimpleStep;
import io.trireme.deploy.life.World;
import io.trireme.operations.address.AddressChange;
import io.trireme.operations.address.Membership;
import io.trireme.operations.join.JoinRoutes;
import io.trireme.store.ratis.files.DataFolder;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Servers that join, leave, are replaced, or move. Each round ends with as many as it began with.
 */
public final class MembershipSteps implements Feature {
    private final World world;
    private final Commands commands;
    private int addresses;

    public MembershipSteps(World world) {
        this.world = world;
        this.commands = new Commands(world);
    }

    @Override
    public void start(ServerProcess server) {
        server.addRoutes(
                new JoinRoutes(
                                server.config(),
                                server.store(),
                                server.objects(),
                                () -> {
                                    throw new AssertionError("no simulated machine has a node");
                                },
                                server.clock())
                        ::before);
    }

    @Override
    public List<Step> steps() {
        return List.of(
                new SimpleStep(
                        StepTypes.JOIN,
                        this::leaveBeforehand,
                        context -> commands.type(context, target(context), () -> join(context)),
                        this::finishJoin),
                new SimpleStep(StepTypes.LEAVE, _ -> {}, this::leave, this::finishLeave),
                new SimpleStep(StepTypes.REPLACE, _ -> {}, this::replace, this::finishJoin),
                new SimpleStep(StepTypes.NEW_ADDRESS, _ -> {}, this::move, this::finishMove));
    }

    private Machine target(StepContext context) {
        return world.machine(context.targets().getFirst());
    }

    private Machine other(StepContext context) {
        return context.planned()
                .choose(
                        world.members().stream()
                                .filter(one -> !one.equals(target(context)))
                                .toList());
    }

    private void join(StepContext context) throws IOException, InterruptedException {
        commands.join(target(context), other(context));
    }

    private void remove(StepContext context) throws IOException, InterruptedException {
        commands.change(
                other(context),
                "remove",
                target(context).name(),
                Commands.peerAddress(target(context)));
    }

    private void leaveBeforehand(StepContext context) throws IOException, InterruptedException {
        remove(context);
        commands.wipe(target(context));
    }

    private void finishJoin(StepContext context) {
        world.feature(Manual.class).allow(Manual.Remedy.REJOIN);
        world.administrator().run("join", target(context), () -> join(context));
    }

    private void leave(StepContext context) throws IOException {
        Machine machine = target(context);
        if (commands.type(
                context,
                machine,
                () -> {
                    if (context.planned().choose(List.of(true, false))) {
                        machine.stopServer();
                    }
                    remove(context);
                })) {
            commands.wipe(machine);
        }
    }

    private void finishLeave(StepContext context) {
        world.feature(Manual.class).allow(Manual.Remedy.REJOIN);
    }

    private void replace(StepContext context) throws IOException {
        Machine machine = target(context);
        context.begin();
        machine.serverUnit().stop("the machine is lost");
        if (world.administrator().run("member remove", () -> remove(context))) {
            commands.wipe(machine);
            DataFolder.deleteTree(machine.dataDir().getParent());
            readdress(machine);
            commands.type(context, machine, () -> join(context));
        } else {
            context.cancelBegin(Duration.ZERO);
        }
    }

    private void readdress(Machine machine) {
        machine.setAddress("198.51.100." + ++addresses);
    }

    private void move(StepContext context) {
        Machine machine = target(context);
        machine.serverUnit().kill("the machine moves");
        readdress(machine);
        commands.type(context, machine, () -> setAddress(machine));
    }

    private void finishMove(StepContext context) {
        Machine machine = target(context);
        if (machine.findServer().filter(MembershipSteps::hasMoved).isEmpty()) {
            world.administrator().runWithRetry("set-address", machine, () -> setAddress(machine));
        }
    }

    private static boolean hasMoved(ServerProcess server) {
        return server.isReady()
                && Membership.findOutdatedAddress(server.config(), server.store().members().all())
                        .isEmpty();
    }

    private void setAddress(Machine machine) throws IOException, InterruptedException {
        new AddressChange(machine.files().serverConfig(), machine.address(), false, (_, _) -> {})
                .run(Instant.now(), Duration.ofSeconds(30));
        machine.stopServer();
        machine.serverUnit().start();
        world.scheduler()
                .park(
                        Duration.ofSeconds(10),
                        () -> machine.findServer().filter(ServerProcess::isReady).isPresent());
    }
}
