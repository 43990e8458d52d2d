package io.trireme.apiserver.registry.admission;

import io.trireme.api.podsecurity.PodSecurityConfig;

/** The settings of the built-in admission plugins. */
public record AdmissionConfig(
        DefaultTolerations tolerations, PodSecurityConfig podSecurity, boolean alwaysPullImages) {
    public static final AdmissionConfig DEFAULT =
            new AdmissionConfig(DefaultTolerations.STANDARD, PodSecurityConfig.DEFAULT, false);
}
