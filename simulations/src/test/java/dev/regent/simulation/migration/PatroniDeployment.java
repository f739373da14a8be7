package dev.regent.simulation.migration;

import dev.regent.protocol.NodeId;
import dev.regent.simulation.harness.hosts.CheckoutHosts;
import java.io.IOException;
import java.nio.file.Path;

/** Patroni with etcd and a synchronous standby, on the machines of a deployment. */
record PatroniDeployment(Deployment machines) {
  private static final NodeId A = Deployment.A;
  private static final NodeId B = Deployment.B;

  static final String PATRONI =
      """
      scope: orders
      name: %s
      restapi:
        listen: %s:8008
        connect_address: %2$s:8008
      etcd3:
        hosts: 192.0.2.11:2379,192.0.2.12:2379,192.0.2.31:2379
      bootstrap:
        dcs:
          synchronous_mode: true
          postgresql:
            use_pg_rewind: true
            parameters: {work_mem: 7MB, shared_buffers: 32MB}
        initdb: [{encoding: UTF8}, {locale: C}, data-checksums]
      postgresql:
        listen: '*:5432'
        connect_address: %2$s:5432
        data_dir: %s
        bin_dir: %s
        pgpass: /run/postgresql/pgpass
        pg_hba:
          - local all all trust
          - host all,replication all 127.0.0.1/32 trust
          - host all,replication all ::1/128 trust
          - host all,replication all 192.0.2.0/24 trust
        parameters: {unix_socket_directories: /run/postgresql}
        authentication:
          superuser: {username: postgres, password: of postgres}
          replication: {username: replicator, password: of replicator}
      """;
  static final String ETCD =
      "etcd --name %s --data-dir etcd --listen-client-urls %s:2379"
          + " --advertise-client-urls %2$s:2379"
          + " --listen-peer-urls %2$s:2380 --initial-advertise-peer-urls %2$s:2380"
          + " --initial-cluster a=http://192.0.2.11:2380,b=http://192.0.2.12:2380,w=http://192.0.2.31:2380";

  /** Boots the machines, and returns when a is the leader and b its synchronous standby. */
  static PatroniDeployment start(Deployment machines, Path directory) throws IOException {
    machines.bootWithPatroni(directory);

    CheckoutHosts hosts = machines.hosts;
    PatroniDeployment patroni = new PatroniDeployment(machines);
    for (NodeId node : machines.cluster.nodes()) {
      hosts.start(node, "etcd", ETCD.formatted(node, "http://" + hosts.address(node)));
    }
    for (NodeId node : machines.dataNodes) {
      hosts.run(node, "install -d -o postgres -m 700 data");
      hosts.write(node, "patroni.yml", patroni.file(node));
    }
    patroni.startOn(A);
    patroni.awaitMember(A, "leader", "running");
    patroni.startOn(B);
    patroni.awaitMember(B, "sync_standby", "");
    return patroni;
  }

  private String file(NodeId node) {
    return PATRONI.formatted(node, machines.hosts.address(node), Deployment.DATA, machines.bin);
  }

  void startOn(NodeId node) {
    machines.hosts.start(
        node, "patroni", Deployment.AS_POSTGRES + "patroni " + Deployment.DISK + "/patroni.yml");
  }

  void awaitMember(NodeId node, String role, String state) {
    machines.hosts.awaitOutput(
        Deployment.CLIENT,
        "curl -s -m 2 http://%s:8008/cluster | tr -d ' '".formatted(machines.hosts.address(node)),
        "\"name\":\"%s\",\"role\":\"%s\",\"state\":\"%s".formatted(node, role, state));
  }

  /** Converts Patroni's files, and gives each machine its configuration for Regent. */
  void importFiles() {
    CheckoutHosts hosts = machines.hosts;
    hosts.write(A, "b.yml", file(B));
    hosts.run(
        A,
        "regent import patroni.yml b.yml --out imported --witness w="
            + hosts.address(Deployment.W));
    String shared = hosts.run(A, "cat imported/cluster.conf");
    for (NodeId node : machines.cluster.nodes()) {
      hosts.write(node, "cluster.conf", shared);
      machines.configure(node, hosts.run(A, "cat imported/%s.conf".formatted(node)));
    }
    machines.secure();
  }

  /** Pauses and ends Patroni, which leaves PostgreSQL running. */
  void end() {
    machines.hosts.run(A, "patronictl -c patroni.yml pause --wait orders");
    machines.dataNodes.forEach(node -> end(node, "patroni"));
  }

  /** Ends a program that the launcher has started under this name. */
  void end(NodeId node, String program) {
    machines.hosts.run(node, "kill $(<%s.pid)".formatted(program));
    machines.hosts.await(node, "! kill -0 $(<%s.pid)".formatted(program));
  }
}
