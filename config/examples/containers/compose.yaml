# Runs one node in a container. Use the same file on all three machines. Each node's configuration is
# in /etc/regent, as it is without containers (see examples/three-nodes).
#
#   docker compose up --detach
#   docker compose exec regent regent status
services:
  regent:
    image: regent
    restart: always
    # Allows time for a switchover and for PostgreSQL's shutdown checkpoint.
    stop_grace_period: 2m

    # The node needs the host's address, and puts the VIP on the host's network device.
    network_mode: host
    cap_add:
      - NET_ADMIN
      - NET_RAW
      - IPC_LOCK
      - SYS_NICE
      - SYS_RESOURCE
      - SYS_PTRACE
    ulimits:
      nofile: 65536
      memlock: -1
    # Parallel queries fail with the default of 64 MB.
    shm_size: 1gb

    volumes:
      - /etc/regent:/etc/regent:ro
      - /var/lib/regent:/var/lib/regent
      - /var/lib/postgresql/regent:/var/lib/postgresql/regent
      - /var/log/regent:/var/log/regent
      # Identifies the machine if its node loses its journal.
      - /etc/machine-id:/etc/machine-id:ro
    tmpfs:
      - /run/regent
