package dev.regent.agent.linux.address;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.agent.HostileInput;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Any machine on the network segment can send the frames that these parsers read. */
class HostileFramesTest {
  private static final String OWN = "020000000001";
  private static final String OTHER = "020000000002";
  private static final String IPV4 = "c0000201";
  private static final String IPV6 = "20010db8" + "0".repeat(23) + "1";
  private static final String SYN = "30391538" + "0".repeat(16) + "5002ffff00000000";
  private static final int BUDGET_BYTES = 4096;

  @Test
  void anyArpPacketIsRead() throws IOException {
    checkOwner(new Arp(1, bytes(OWN), bytes(IPV4)), "0001080006040002" + OTHER + IPV4 + OWN + IPV4);
  }

  @Test
  void anyAdvertisementIsRead() throws IOException {
    checkOwner(
        new NeighbourDiscovery(1, bytes(OWN), bytes(IPV6)),
        "6000000000203aff" + IPV6 + IPV6 + "8800000020000000" + IPV6 + "0201" + OTHER);
  }

  @Test
  void aResetIsNeverLargerThanItsCause() throws IOException {
    checkReset(IPV4, "0800450000280000400040060000c0000202");
    checkReset(IPV6, "86dd6000000000140640" + IPV6);
  }

  private static void checkOwner(Neighbours neighbours, String packet) throws IOException {
    assertThat(neighbours.owner(bytes(packet), packet.length() / 2)).contains("02:00:00:00:00:02");
    HostileInput.check(
        List.of(bytes(packet)),
        BUDGET_BYTES,
        input -> neighbours.owner(Arrays.copyOf(input, 128), Math.min(input.length, 128)));
  }

  private static void checkReset(String address, String upToDestination) throws IOException {
    byte[] syn = bytes(OWN + OTHER + upToDestination + address + SYN);
    assertThat(ResetFrame.answering(syn, bytes(OWN), bytes(address))).isPresent();
    HostileInput.check(
        List.of(syn),
        BUDGET_BYTES,
        input ->
            ResetFrame.answering(input, bytes(OWN), bytes(address))
                .ifPresent(reset -> assertThat(reset.length).isLessThanOrEqualTo(input.length)));
  }

  private static byte[] bytes(String hex) {
    return HexFormat.of().parseHex(hex);
  }
}
