package io.trireme.controllers.device;

import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** The selectors and configuration that requests for one kind of device share. */
@Group(DeviceObject.GROUP)
@Version("v1")
public final class DeviceClass extends DeviceObject {}
