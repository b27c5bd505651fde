# The effect of changes on servers that are only read: a part of topology::mysql.
target_sources(topology_mysql PRIVATE model_session.cpp server_model.cpp)
orchestrator_add_headers(topology mysql mysql/server_model.hpp)
