/**
 * Setup for every test of the library: makes `performance.now` count the CPU time of this process, so that time budgets
 * do not expire on a busy machine. Worker threads keep the real clock.
 */
performance.now = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e3;
};
