# What a supervisor reads of the servers, beyond the probes: a part of topology::supervisor.
target_sources(topology_supervisor PRIVATE master_notes.cpp)
