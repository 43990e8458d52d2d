package io.trireme.store.auth;

/** The reason why an auth change or a caller was rejected. */
public enum AuthRefusal {
    /** Authentication cannot be enabled before the user root exists. */
    ROOT_USER_MISSING,
    /** Authentication cannot be enabled before the user root has the role root. */
    ROOT_ROLE_MISSING,
    USER_EXISTS,
    USER_NOT_FOUND,
    /** The name is empty, or the caller is anonymous. */
    USER_EMPTY,
    ROLE_EXISTS,
    ROLE_NOT_FOUND,
    ROLE_EMPTY,
    ROLE_NOT_GRANTED,
    PERMISSION_NOT_GRANTED,
    PERMISSION_DENIED,
    /** The credential is outdated: the user was replaced, or the password changed. */
    TOKEN_INVALID,
    NOT_ENABLED,
    /** The change would remove root's privileges, or names an invalid range. */
    MANAGEMENT_INVALID,
    /** {@link AuthLimits#NAME_BYTES_MAX}. */
    NAME_TOO_LONG,
    /** {@link AuthLimits#USERS_MAX}. */
    TOO_MANY_USERS,
    /** {@link AuthLimits#ROLES_MAX}. */
    TOO_MANY_ROLES,
    /** {@link AuthLimits#ROLES_PER_USER_MAX}. */
    TOO_MANY_ROLES_OF_USER,
    /** {@link AuthLimits#PERMISSIONS_PER_ROLE_MAX} or {@link AuthLimits#ROLE_BYTES_MAX}. */
    TOO_MANY_PERMISSIONS
}
