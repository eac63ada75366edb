package io.barnabas.quorum;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This package logs under one name, so that an operator sets one level for the whole quorum. */
public final class QuorumLogger {
  public static final Logger LOG = LoggerFactory.getLogger("io.barnabas.quorum.ratis.RatisQuorum");

  private QuorumLogger() {}
}
