package io.camunda.zeebe.protocol.record.value;

/** Who holds an authorization. A stand-in: see package-info.java. */
public enum AuthorizationOwnerType {
  CLIENT, GROUP, MAPPING_RULE, ROLE, UNSPECIFIED, USER
}
