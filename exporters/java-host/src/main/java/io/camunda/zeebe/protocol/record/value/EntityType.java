package io.camunda.zeebe.protocol.record.value;

/** The kind of member of a role, group or tenant. A stand-in: see package-info.java. */
public enum EntityType {
  CLIENT, GROUP, MAPPING_RULE, ROLE, UNSPECIFIED, USER
}
