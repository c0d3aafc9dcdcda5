x-etcd: &etcd
  image: ${ETCD_IMAGE:-quay.io/coreos/etcd:v3.5.17}
  restart: unless-stopped
  environment:
    ETCD_DATA_DIR: /etcd-data
    ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
    ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

services:
  etcd1:
    <<: *etcd
    container_name: etcd1
    command: etcd --name etcd1 --advertise-client-urls http://etcd1:2379 --initial-advertise-peer-urls http://etcd1:2380
    ports: ['12379:2379']
    volumes: ['data1:/etcd-data']
  etcd2:
    <<: *etcd
    container_name: etcd2
    command: etcd --name etcd2 --advertise-client-urls http://etcd2:2379 --initial-advertise-peer-urls http://etcd2:2380
    ports: ['22379:2379']
    volumes: ['data2:/etcd-data']
  etcd3:
    <<: *etcd
    container_name: etcd3
    command: etcd --name etcd3 --advertise-client-urls http://etcd3:2379 --initial-advertise-peer-urls http://etcd3:2380
    ports: ['32379:2379']
    volumes: ['data3:/etcd-data']

volumes:
  data1:
  data2:
  data3:
