# What a supervisor reads of the servers, beyond the probes: a part of topology::supervisor.
target_sources(topology_supervisor PRIVATE client_access.cpp master_notes.cpp running_work.cpp)
