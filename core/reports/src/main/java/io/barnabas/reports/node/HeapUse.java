package io.barnabas.reports.node;

import java.util.OptionalLong;

/**
 * How full one share of a node's heap is.
 *
 * @param share its name, such as "groups"
 * @param contents what it holds, as a part of a sentence
 * @param atLimit what users notice when it is full, in whole sentences
 * @param holdsUpClients whether its refusals fail or delay requests of clients
 * @param limitBytes its current limit, which is lower than maxBytes while other shares have
 *     borrowed the difference
 * @param refusedMs when its limit last refused or delayed work. One group or partition can reach
 *     its own limit while the share is not full.
 */
public record HeapUse(
    String share,
    String contents,
    String atLimit,
    boolean holdsUpClients,
    long usedBytes,
    long limitBytes,
    long maxBytes,
    OptionalLong refusedMs) {}
