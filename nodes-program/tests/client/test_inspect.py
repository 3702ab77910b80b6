from client import inspect
from shared.engine import EngineError


def test_a_service_that_another_deployment_removes_has_no_tasks(monkeypatch):
    def ask(_method, _path, filters=None):
        if filters:
            raise EngineError(404, "service gone not found")
        return [{"ServiceID": "there"}, {"ServiceID": "other"}]

    monkeypatch.setattr(inspect, "ask", ask)
    assert inspect.tasks_of_services("test", ["gone", "there"]) == [{"ServiceID": "there"}]
